package org.fulcrum.views.map;

import org.fulcrum.views.kit.NodeCommands;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javafx.animation.Animation;
import javafx.animation.KeyFrame;
import javafx.animation.Timeline;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.Pane;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.HomePalette;
import org.fulcrum.views.kit.ListSync;
import org.jspecify.annotations.Nullable;

/**
 * Draws the map with one lane per site, one card per node and one chip per process. Reuses these controls as long as
 * the site, node or process exists.
 */
public final class MapView extends StackPane {
    private final MapModel model;
    private final HomePalette palette;
    private final Clock clock;
    private final Map<String, NodeCard> cards = new HashMap<>();
    private final Map<ProcessKey, ProcessChip> chips = new HashMap<>();
    private final Map<String, SiteLane> lanes = new HashMap<>();
    private final Label placeholder = Controls.label("placeholder-text", "Waiting for information about the cluster…");
    private final VBox processesOnAbsentNodes = new VBox(4);
    private final Label absentNodesTitle =
            Controls.label("section-title", "Processes on nodes that are not in the cluster now");
    private final VBox content = new VBox(20);
    private final Pane overlay = new Pane();
    private final Viewport viewport;
    private final DragGesture gesture;
    private final HoverVerdict verdict;
    private final MapKeys keys;
    private final NodeMenu nodeMenu;
    private final LaneMenu siteMenu;
    private final Timeline ageTimer =
            new Timeline(new KeyFrame(javafx.util.Duration.seconds(1), event -> updateAges()));

    /**
     * Creates a map that shows the model. Sends user actions on processes to the controller, and actions on nodes and
     * sites to the commands.
     */
    public MapView(
            MapModel model,
            MapController controller,
            NodeCommands commands,
            SiteCommands siteCommands,
            HomePalette palette,
            Clock clock) {
        this.model = model;
        this.palette = palette;
        this.clock = clock;
        this.nodeMenu = new NodeMenu(model, commands);
        this.siteMenu = new LaneMenu(model, siteCommands);
        this.verdict = new HoverVerdict(overlay);
        getStyleClass().add("map-view");
        overlay.setMouseTransparent(true);
        content.getStyleClass().add("map-content");
        processesOnAbsentNodes.setMaxWidth(NodeCard.MAX_WIDTH);
        ScrollPane scroll = scroll();
        this.viewport = new Viewport(scroll, content);
        this.gesture = new DragGesture(controller, model, overlay, viewport);
        getChildren().addAll(scroll, overlay);
        this.keys = new MapKeys(this, model, controller);
        ageTimer.setCycleCount(Animation.INDEFINITE);
        sceneProperty().addListener((observed, left, entered) -> sceneChanged(left, entered));
        model.onChange(this::render);
        render();
    }

    private ScrollPane scroll() {
        ScrollPane scroll = new ScrollPane(content);
        scroll.setFitToWidth(true);
        scroll.setFitToHeight(true);
        scroll.setFocusTraversable(false);
        // A ScrollPane takes the keyboard focus on each mouse press that it receives. The pressed chip would lose the
        // focus, so the content consumes the event.
        content.setOnMousePressed(MouseEvent::consume);
        return scroll;
    }

    private void sceneChanged(@Nullable Scene left, @Nullable Scene entered) {
        if (left != null) {
            gesture.removeHandlers(left);
            ageTimer.stop();
        }
        if (entered != null) {
            gesture.addHandlers(entered);
            ageTimer.play();
        }
    }

    private void render() {
        Optional<ProcessKey> focused = keys.focused();
        List<Node> sections = new ArrayList<>();
        List<NodeCard> shownCards = new ArrayList<>();
        Set<ProcessKey> shownProcesses = new HashSet<>();
        for (MapModel.Lane lane : model.lanes()) {
            SiteLane siteLane = lanes.computeIfAbsent(lane.name(), name -> newLane(lane));
            List<NodeCard> laneCards = updateCards(lane.cards(), shownProcesses);
            siteLane.show(lane, laneCards);
            shownCards.addAll(laneCards);
            sections.add(siteLane);
        }
        renderProcessesOnAbsentNodes(shownProcesses);
        chips.keySet().retainAll(shownProcesses);
        cards.values().retainAll(shownCards);
        lanes.values().retainAll(sections);
        ListSync.sync(content.getChildren(), contentOf(sections));
        updateAges();
        renderDrag();
        focused.map(chips::get).ifPresent(MapView::restoreFocus);
    }

    private static void restoreFocus(ProcessChip chip) {
        if (!chip.isFocused()) {
            chip.requestFocus();
        }
    }

    /**
     * Adds the processes on unknown nodes to the sections, if there are any. Before the first snapshot, returns only a
     * placeholder.
     */
    private List<Node> contentOf(List<Node> sections) {
        if (model.takenAt().isEmpty()) {
            return List.of(placeholder);
        }
        if (!model.processesOnAbsentNodes().isEmpty()) {
            sections.add(processesOnAbsentNodes);
        }
        return sections;
    }

    private List<NodeCard> updateCards(List<MapModel.Card> laneCards, Set<ProcessKey> shownProcesses) {
        List<NodeCard> nodeCards = new ArrayList<>(laneCards.size());
        for (MapModel.Card card : laneCards) {
            NodeCard nodeCard = cards.computeIfAbsent(card.node().name(), this::newCard);
            nodeCard.show(card.node());
            nodeCard.showChips(updateChips(card.processes(), shownProcesses));
            nodeCards.add(nodeCard);
        }
        return nodeCards;
    }

    private void renderProcessesOnAbsentNodes(Set<ProcessKey> shownProcesses) {
        List<Node> rows = new ArrayList<>();
        rows.add(absentNodesTitle);
        rows.addAll(updateChips(model.processesOnAbsentNodes(), shownProcesses));
        ListSync.sync(processesOnAbsentNodes.getChildren(), rows);
    }

    private List<ProcessChip> updateChips(List<ProcessSnapshot> processes, Set<ProcessKey> shownProcesses) {
        List<ProcessChip> processChips = new ArrayList<>(processes.size());
        for (ProcessSnapshot process : processes) {
            ProcessKey key = process.key();
            ProcessChip chip = chips.computeIfAbsent(key, this::newChip);
            chip.show(process, model.move(key), model.isMoving(key));
            shownProcesses.add(key);
            processChips.add(chip);
        }
        return processChips;
    }

    private SiteLane newLane(MapModel.Lane lane) {
        Optional<LaneHeader> header = lane.site().map(site -> new LaneHeader(site.name()));
        header.ifPresent(siteMenu::addTo);
        header.ifPresent(this::revealOnFocus);
        return new SiteLane(header);
    }

    private void revealOnFocus(Node part) {
        part.focusedProperty().subscribe(focused -> {
            if (focused) {
                viewport.reveal(part);
            }
        });
    }

    private NodeCard newCard(String name) {
        NodeCard card = new NodeCard(name, palette);
        gesture.makeDropTarget(card);
        nodeMenu.addTo(card);
        return card;
    }

    private ProcessChip newChip(ProcessKey key) {
        ProcessChip chip = new ProcessChip(key, palette);
        gesture.makeDraggable(chip);
        revealOnFocus(chip);
        keys.menu(chip);
        return chip;
    }

    private void updateAges() {
        Instant now = clock.instant();
        long since =
                model.takenAt().map(at -> Duration.between(at, now).toMillis()).orElse(0L);
        cards.values().forEach(card -> card.updateAge(since));
        lanes.values().forEach(lane -> lane.updateAge(since));
    }

    private void renderDrag() {
        Optional<MapModel.Drag> drag = model.drag();
        chips.forEach((key, chip) ->
                chip.showDragged(drag.filter(c -> c.process().key().equals(key)).isPresent()));
        cards.forEach((name, card) -> card.highlight(
                drag.filter(c -> c.over().filter(name::equals).isPresent()).flatMap(MapModel.Drag::preflight)));
        verdict.show(drag, cards);
        gesture.render();
    }

    /** Returns the chip of a process. */
    Optional<ProcessChip> chip(ProcessKey key) {
        return Optional.ofNullable(chips.get(key));
    }
}
