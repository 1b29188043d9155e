package org.fulcrum.views.map.model;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.views.kit.data.NameOrder;

/** The nodes that the user has selected for a maintenance. Does not use JavaFX. */
public final class NodeSelection {
    private final Supplier<List<String>> selectable;
    private final Runnable listener;
    private final Set<String> selected = new HashSet<>();
    private String anchor = "";

    /** {@code selectable} returns the nodes that take orders, in the order of the map. */
    NodeSelection(Supplier<List<String>> selectable, Runnable listener) {
        this.selectable = selectable;
        this.listener = listener;
    }

    public boolean contains(String node) {
        return selected.contains(node);
    }

    /** Returns the selected nodes that take orders, sorted by name. */
    public List<String> names() {
        return selected.isEmpty()
                ? List.of()
                : selectable.get().stream()
                        .filter(selected::contains)
                        .sorted(NameOrder.INSTANCE)
                        .toList();
    }

    /** Returns the nodes that a command on one node is meant for: the selection, if the node belongs to it. */
    public List<String> groupOf(String node) {
        List<String> names = names();
        return names.contains(node) ? names : List.of(node);
    }

    /** Selects exactly these nodes. */
    public void set(Collection<String> nodes) {
        if (!selected.equals(Set.copyOf(nodes))) {
            selected.clear();
            selected.addAll(nodes);
            listener.run();
        }
    }

    public void selectAll() {
        set(selectable.get());
    }

    /** Clears the selection. A later range, or a click with Ctrl, begins with this node. */
    public void beginAt(String node) {
        anchor = node;
        set(List.of());
    }

    /** Adds a node, or removes it. */
    public void toggle(String node) {
        anchor = node;
        if (!selected.remove(node) && selectable.get().contains(node)) {
            selected.add(node);
        }
        listener.run();
    }

    /** Like {@link #toggle}, but the node that was clicked before counts as selected. */
    public void addClicked(String node) {
        if (selected.isEmpty() && !anchor.equals(node) && selectable.get().contains(anchor)) {
            selected.add(anchor);
        }
        toggle(node);
    }

    /** Selects the nodes between the last one and this one. */
    public void extendTo(String node) {
        List<String> all = selectable.get();
        int to = all.indexOf(node);
        int from = all.contains(anchor) ? all.indexOf(anchor) : to;
        if (to >= 0) {
            set(all.subList(Math.min(from, to), Math.max(from, to) + 1));
        }
    }
}
