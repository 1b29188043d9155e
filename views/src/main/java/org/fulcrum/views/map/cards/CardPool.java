package org.fulcrum.views.map.cards;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javafx.scene.Node;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.MapModel;

/**
 * The cards and chips that the map needs now. A control lives as long as it stays on the map, so it keeps its keyboard
 * focus and its tooltip.
 */
public final class CardPool {
    private final MapModel model;
    private final Function<String, NodeCard> newCard;
    private final Function<ProcessKey, ProcessChip> newChip;
    private final Map<String, NodeCard> cards = new LinkedHashMap<>();
    private final Map<ProcessKey, ProcessChip> chips = new HashMap<>();
    private final Set<String> current = new HashSet<>();
    private final Set<ProcessKey> looseChips = new HashSet<>();
    private Optional<NodeCard> underPointer = Optional.empty();
    private Set<ProcessKey> dragged = Set.of();
    private long sinceSnapshotMillis;

    public CardPool(MapModel model, Function<String, NodeCard> newCard, Function<ProcessKey, ProcessChip> newChip) {
        this.model = model;
        this.newCard = newCard;
        this.newChip = newChip;
    }

    /** Marks all cards as outdated, because the model has changed. */
    public void beginUpdate(long since) {
        sinceSnapshotMillis = since;
        current.clear();
        looseChips.clear();
        underPointer = cards.values().stream().filter(Node::isHover).findFirst();
        dragged = model.drag().map(drag -> Set.copyOf(drag.keys())).orElse(Set.of());
    }

    /** Returns the up-to-date control for a card. */
    public NodeCard control(MapModel.Card card) {
        boolean isNew = !cards.containsKey(card.name());
        NodeCard control = cards.computeIfAbsent(card.name(), newCard);
        if (current.add(card.name())) {
            SnapshotIndex cluster = model.shown().orElseThrow();
            control.show(card, cluster, !model.showsPast());
            control.slots()
                    .update(
                            card.processes(),
                            model::isOfInterest,
                            isNew ? ChipSlots.Freedom.ANY : freedom(control),
                            cluster.snapshot().takenAt().toEpochMilli());
            control.showChips(this::chip, card.processes().size());
            control.highlight(model.drag()
                    .filter(drag -> drag.over().equals(Optional.of(card.name())))
                    .flatMap(MapModel.Drag::preflight));
            control.updateAge(sinceSnapshotMillis);
        }
        return control;
    }

    private ChipSlots.Freedom freedom(NodeCard card) {
        if (model.drag().isPresent()) {
            return ChipSlots.Freedom.FROZEN;
        }
        return underPointer
                .map(pointed -> top(card) < top(pointed)
                        ? ChipSlots.Freedom.SAME_HEIGHT
                        : card.equals(pointed) ? ChipSlots.Freedom.GROW : ChipSlots.Freedom.ANY)
                .orElse(ChipSlots.Freedom.ANY);
    }

    private static double top(NodeCard card) {
        return card.localToScene(0, 0).getY();
    }

    /** Returns the up-to-date chip of a program that is on no card. */
    public ProcessChip looseChip(ProcessSnapshot program) {
        looseChips.add(program.key());
        return chip(program);
    }

    private ProcessChip chip(ProcessSnapshot program) {
        ProcessKey key = program.key();
        ProcessChip chip = chips.computeIfAbsent(key, newChip);
        boolean live = !model.showsPast();
        chip.show(program, live ? model.move(key) : Optional.empty(), live && model.isMoving(key));
        chip.showSelected(live && model.isSelected(key));
        chip.showDragged(dragged.contains(key));
        return chip;
    }

    /** Forgets the cards that are not on the map any more, and their chips. */
    public void dropUnused() {
        cards.values().removeIf(card -> card.getScene() == null);
        current.retainAll(cards.keySet());
        Set<ProcessKey> used = new HashSet<>(looseChips);
        cards.values().forEach(card -> card.chips().forEach(chip -> used.add(chip.key())));
        chips.keySet().retainAll(used);
    }

    public void updateAges(long since) {
        sinceSnapshotMillis = since;
        cards.values().forEach(card -> card.updateAge(since));
    }

    /** Returns the control of a node, if the map has one now. */
    public Optional<NodeCard> existing(String node) {
        return Optional.ofNullable(cards.get(node));
    }

    /** Returns the chip of a program, if the map has one now. */
    public Optional<ProcessChip> existing(ProcessKey key) {
        return Optional.ofNullable(chips.get(key));
    }
}
