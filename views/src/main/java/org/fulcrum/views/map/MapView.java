package org.fulcrum.views.map;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javafx.animation.Animation;
import javafx.animation.KeyFrame;
import javafx.animation.Timeline;
import javafx.css.PseudoClass;
import javafx.geometry.Bounds;
import javafx.geometry.Insets;
import javafx.geometry.Point2D;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseEvent;
import javafx.scene.input.ScrollEvent;
import javafx.scene.layout.Pane;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.cards.CardGrid;
import org.fulcrum.views.map.cards.CardLayout;
import org.fulcrum.views.map.cards.CardPool;
import org.fulcrum.views.map.cards.Chip;
import org.fulcrum.views.map.cards.JobChip;
import org.fulcrum.views.map.cards.LaneHeader;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.cards.ProcessChip;
import org.fulcrum.views.map.cards.SiteLane;
import org.fulcrum.views.map.cards.TileGrid;
import org.fulcrum.views.map.cards.Viewport;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapLane;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.Zoom;
import org.jspecify.annotations.Nullable;

/** Draws the map: one lane per site, and in each lane a card or a tile per node. */
public final class MapView extends StackPane {
    private static final PseudoClass FITS = PseudoClass.getPseudoClass("fits");
    private static final PseudoClass PAST = PseudoClass.getPseudoClass("past");
    private static final double PADDING = CardLayout.GAP;
    private static final int MAX_LOOSE_CHIPS = 8;
    private static final double SELECTED_CARD_WIDTH = 340;

    private final MapModel model;
    private final MapController controller;
    private final MapCommands commands;
    private final HomePalette palette;
    private final Clock clock;
    private final Map<String, SiteLane> lanes = new HashMap<>();
    private final Label placeholder = Controls.label("placeholder-text", "Waiting for information about the cluster…");
    private final VBox absentNodes = new VBox(2);
    private final Label absentTitle = Controls.label("section-title");
    private final VBox content = new VBox(PADDING);
    private final ScrollPane scroll = new ScrollPane(content);
    private final StackPane selectedCard = new StackPane();
    private final Pane overlay = new Pane();
    private final MapLines lines = new MapLines(this::sceneBounds);
    private final Viewport viewport = new Viewport(scroll, content);
    private final HoverVerdict verdict = new HoverVerdict(overlay);
    private final TileChoice tileChoice = new TileChoice();
    private final Timeline ageTimer =
            new Timeline(new KeyFrame(javafx.util.Duration.seconds(1), event -> updateAges()));
    private final CardPool pool;
    private final CardSizes sizes;
    private final DragGesture gesture;
    private final MapKeys keys;
    private final MapFocus focus;
    private final JobMenu jobMenu;
    private final OpenJobPanel openJob;
    private final StoredShelf shelf;
    private final Label pastBanner = Controls.label("past-banner");
    private final MapTools tools;
    private final NodeMenu<NodeCard> cardMenu;
    private final NodeMenu<TileGrid> tileMenu;
    private final LaneMenu siteMenu;
    private String selectedNode = "";
    private boolean rendering;
    private Runnable afterRender = () -> {};

    /** Creates a map that shows the model, and sends the user's actions to the controller and the commands. */
    public MapView(MapModel model, MapController controller, MapCommands commands, HomePalette palette, Clock clock) {
        this.model = model;
        this.controller = controller;
        this.commands = commands;
        this.palette = palette;
        this.clock = clock;
        pool = new CardPool(model, this::newCard, this::newChip, this::newJobChip);
        sizes = new CardSizes(model);
        focus = new MapFocus(model, pool);
        jobMenu = new JobMenu(model, controller.moves(), commands);
        openJob = new OpenJobPanel(model, commands.jobs(), this::newMemberChip);
        shelf = new StoredShelf(model, commands.jobs(), this::newStoredChip);
        gesture = new DragGesture(controller, model, overlay, viewport, this::nodeAt);
        keys = new MapKeys(this, model, controller.moves(), commands, focus);
        tools = new MapTools(model, zoom -> zoom(zoom, selectedNode));
        cardMenu = new NodeMenu<>(model, controller, commands);
        tileMenu = new NodeMenu<>(model, controller, commands);
        siteMenu = new LaneMenu(model, commands.sites());
        getStyleClass().add("map-view");
        setMinSize(0, 0);
        overlay.setMouseTransparent(true);
        absentNodes.setMaxWidth(2 * NodeCard.MIN_WIDTH);
        selectedCard.getStyleClass().add("selected-card");
        selectedCard.setMaxSize(SELECTED_CARD_WIDTH, USE_PREF_SIZE);
        StackPane.setMargin(selectedCard, new Insets(PADDING, 2 * PADDING, PADDING, PADDING));
        prepareScrolling();
        pastBanner.setId("past-banner");
        pastBanner.setMouseTransparent(true);
        pastBanner.setVisible(false);
        StackPane.setAlignment(pastBanner, Pos.BOTTOM_CENTER);
        getChildren().addAll(scroll, lines, selectedCard, pastBanner, overlay);
        addEventHandler(KeyEvent.KEY_PRESSED, this::clearSelectionOnEscape);
        ageTimer.setCycleCount(Animation.INDEFINITE);
        sceneProperty().addListener((observed, left, entered) -> sceneChanged(left, entered));
        model.onChange(this::render);
    }

    /** Returns the controls for zoom and order, which belong above the map. */
    public Node tools() {
        return tools;
    }

    /** Returns the list of the open job's processes, which belongs beside the map. */
    public Node openJob() {
        return openJob;
    }

    /** Returns the stored jobs, which belong beside the map. */
    public StoredShelf shelf() {
        return shelf;
    }

    /** Sets the listener that is called whenever the map has shown a change of its model. */
    public void onRender(Runnable listener) {
        afterRender = listener;
    }

    /** Sets the width that the map has beside the open side panel. The columns fit it, also while the map is wider. */
    public void setMinRoom(double width) {
        sizes.setMinRoom(width);
        render();
    }

    /** Gives the keyboard focus to the first card or to the tiles. */
    public void takeFocus() {
        if (!focus.enter()) {
            model.lanes().stream()
                    .map(lane -> lanes.get(lane.name()))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(lane -> lane.grid().requestFocus());
        }
    }

    private void prepareScrolling() {
        content.getStyleClass().add("map-content");
        content.setPadding(new Insets(PADDING));
        content.setMinWidth(0);
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        // A bar that comes and goes would change the width of all cards.
        scroll.setVbarPolicy(ScrollPane.ScrollBarPolicy.ALWAYS);
        Runnable markFit = () -> pseudoClassStateChanged(FITS, content.getHeight() <= scroll.getHeight());
        content.heightProperty().subscribe(height -> markFit.run());
        scroll.heightProperty().subscribe(height -> markFit.run());
        scroll.setFocusTraversable(false);
        // A ScrollPane takes the keyboard focus on each mouse press that it receives. The pressed chip would lose the
        // focus, so the content consumes the event.
        content.setOnMousePressed(MouseEvent::consume);
        scroll.hoverProperty().subscribe(model::pointerOnMap);
        content.widthProperty().addListener((observed, before, now) -> render());
        content.localToSceneTransformProperty().addListener((observed, before, now) -> scrolled());
        scroll.heightProperty().addListener((observed, before, now) -> render());
        scroll.addEventFilter(ScrollEvent.SCROLL, event -> {
            if (event.isShortcutDown() && event.getDeltaY() != 0) {
                String node = nodeAt(new Point2D(event.getSceneX(), event.getSceneY()))
                        .orElse("");
                zoom(
                        event.getDeltaY() > 0
                                ? model.zoom().nearer()
                                : model.zoom().farther(),
                        node);
                event.consume();
            }
        });
    }

    private void sceneChanged(@Nullable Scene left, @Nullable Scene entered) {
        if (left != null) {
            gesture.removeHandlers(left);
            ageTimer.stop();
        }
        if (entered != null) {
            gesture.addHandlers(entered);
            ageTimer.play();
            render();
        }
    }

    private void render() {
        if (getScene() == null || rendering) {
            return;
        }
        rendering = true;
        try {
            Optional<Chip> focused =
                    getScene().getFocusOwner() instanceof Chip chip ? pool.chipWithId(chip.getId()) : Optional.empty();
            Optional<NodeCard> focusedCard = focused.flatMap(chip -> focus.cards().stream()
                    .filter(card -> card.chips().contains(chip))
                    .findFirst());
            CardLayout layout = sizes.update(content.getWidth(), scroll.getHeight());
            pool.beginUpdate(
                    sinceSnapshotMillis(),
                    layout.chipRows() * layout.chipColumns(),
                    model.zoom() != Zoom.CARDS
                            ? CardLayout.MAX_CHIP_ROWS
                            : layout.chipColumns()
                                    * (model.hasFixedCards() ? layout.chipRows() : CardLayout.MAX_CHIP_ROWS));
            ListSync.sync(content.getChildren(), model.shown().isEmpty() ? List.of(placeholder) : sections());
            renderSelectedCard();
            showVisibleRows();
            tools.render();
            lines.show(model);
            verdict.show(model.drag(), model.waitingJobs(), this::sceneBounds);
            gesture.render();
            openJob.render();
            shelf.render();
            renderPast();
            afterRender.run();
            // The focus follows a chip to another card. If the chip is gone, its card gets the focus.
            focused.<Node>flatMap(chip -> pool.chipWithId(chip.getId()))
                    .or(() -> focusedCard)
                    .ifPresent(Node::requestFocus);
        } finally {
            rendering = false;
        }
    }

    private void renderPast() {
        pseudoClassStateChanged(PAST, model.showsPast());
        pastBanner.setVisible(model.showsPast());
        model.shown()
                .filter(_ -> model.showsPast())
                .ifPresent(past -> pastBanner.setText("The map shows the past: "
                        + Formats.time(past.snapshot().takenAt(), clock.getZone())));
    }

    private List<Node> sections() {
        List<Node> sections = new ArrayList<>();
        for (MapLane lane : model.lanes()) {
            SiteLane siteLane = lanes.computeIfAbsent(lane.name(), name -> newLane(lane));
            siteLane.show(lane, model.zoom(), content.getWidth() - 2 * PADDING, sizes.layout());
            siteLane.updateAge(sinceSnapshotMillis());
            sections.add(siteLane);
        }
        lanes.values().retainAll(sections);
        List<ProcessSnapshot> absent = model.processesOnAbsentNodes();
        if (!absent.isEmpty() && (model.drag().isEmpty() || absentNodes.getParent() != null)) {
            absentTitle.setText(
                    Formats.quantity(absent.size(), "program") + " on nodes that are not in the cluster now");
            List<Node> rows = new ArrayList<>(List.of(absentTitle));
            absent.stream().limit(MAX_LOOSE_CHIPS).forEach(program -> rows.add(pool.looseChip(program)));
            ListSync.sync(absentNodes.getChildren(), rows);
            sections.add(absentNodes);
        }
        return sections;
    }

    /** Among tiles, the card of the selected node floats in a corner, so that its programs can be dragged. */
    private void renderSelectedCard() {
        Optional<MapCard> card = model.zoom() == Zoom.CARDS ? Optional.empty() : model.card(selectedNode);
        selectedCard.setVisible(card.isPresent());
        ListSync.sync(
                selectedCard.getChildren(), card.map(pool::control).stream().toList());
        card.ifPresent(shown -> {
            NodeCard control = pool.control(shown);
            if (!selectedCard.isHover() && model.drag().isEmpty() || control.getMinHeight() < 0) {
                control.setCell(SELECTED_CARD_WIDTH, NodeCard.heightFor(shown, control.wantedRows(1)), 1);
            }
        });
    }

    private void scrolled() {
        if (getScene() != null && !rendering) {
            showVisibleRows();
            lines.show(model);
            gesture.updateTarget();
        }
    }

    private void showVisibleRows() {
        for (SiteLane lane : lanes.values()) {
            Bounds visible = lane.grid().sceneToLocal(viewport.visible());
            lane.grid().showRange(visible.getMinY(), visible.getMaxY());
        }
        pool.dropUnused();
    }

    private Optional<String> nodeAt(Point2D inScene) {
        if (shelf.takes(inScene)) {
            return Optional.of(MoveCost.STORAGE);
        }
        if (selectedCard.isVisible() && selectedCard.getLayoutBounds().contains(selectedCard.sceneToLocal(inScene))) {
            return Optional.of(selectedNode);
        }
        return lanes.values().stream()
                .filter(lane -> viewport.visible().contains(inScene))
                .flatMap(lane -> lane.grid().nodeAt(lane.grid().sceneToLocal(inScene)).stream())
                .findFirst();
    }

    /** Returns the place of a node's card or tile, or of the shelf, in the scene. */
    Optional<Bounds> sceneBounds(String node) {
        if (node.equals(MoveCost.STORAGE)) {
            return Optional.of(shelf.localToScene(shelf.getLayoutBounds()));
        }
        return lanes.values().stream()
                .flatMap(lane -> lane.grid().sceneBounds(node).stream())
                .findFirst();
    }

    /** Changes the zoom, and keeps a node in view. */
    private void zoom(Zoom zoom, String node) {
        model.zoom(zoom);
        applyCss();
        layout();
        sceneBounds(node).ifPresent(viewport::reveal);
        layout();
        scrolled();
    }

    private void clearSelectionOnEscape(KeyEvent event) {
        if (event.getCode() == KeyCode.ESCAPE) {
            selectedNode = "";
            model.nodes().beginAt("");
            model.jobMarks().clearSelection();
            model.select(List.of());
        }
    }

    private SiteLane newLane(MapLane lane) {
        Optional<LaneHeader> header = lane.site().map(site -> new LaneHeader(site.name()));
        header.ifPresent(siteMenu::addTo);
        header.ifPresent(this::revealOnFocus);
        TileGrid tiles = new TileGrid(model, tileChoice);
        tileMenu.addTo(tiles);
        SiteLane siteLane = new SiteLane(header, new CardGrid(model, pool), tiles);
        siteLane.layoutYProperty().addListener((observed, before, now) -> scrolled());
        return siteLane;
    }

    private NodeCard newCard(String name) {
        NodeCard card = new NodeCard(
                name,
                palette,
                clock.getZone(),
                new NodeCard.Actions(
                        () -> commands.nodes().maintain(model.nodes().groupOf(name)),
                        () -> controller.dismiss(name),
                        () -> commands.showNode().accept(name)));
        cardMenu.addTo(card);
        revealOnFocus(card);
        return card;
    }

    private ProcessChip newChip(ProcessKey key) {
        ProcessChip chip = newMemberChip(key);
        revealOnFocus(chip);
        return chip;
    }

    private ProcessChip newMemberChip(ProcessKey key) {
        ProcessChip chip = new ProcessChip(key, palette);
        gesture.makeDraggable(chip);
        keys.addTo(chip);
        return chip;
    }

    private JobChip newJobChip(JobKey job) {
        JobChip chip = newStoredChip(job);
        revealOnFocus(chip);
        return chip;
    }

    private JobChip newStoredChip(JobKey job) {
        JobChip chip = new JobChip(job);
        gesture.makeDraggable(chip);
        jobMenu.addTo(chip);
        return chip;
    }

    /** Scrolls to a control that the keyboard has reached. A control under the pointer must not move. */
    private void revealOnFocus(Node part) {
        part.focusedProperty().subscribe(focused -> {
            if (focused
                    && !rendering
                    && !part.isHover()
                    && (model.zoom() == Zoom.CARDS || part instanceof LaneHeader)) {
                viewport.reveal(part.localToScene(part.getLayoutBounds()));
            }
        });
    }

    private long sinceSnapshotMillis() {
        return model.shown()
                .filter(cluster -> !model.showsPast())
                .map(cluster -> Math.max(
                        0,
                        Duration.between(cluster.snapshot().takenAt(), clock.instant())
                                .toMillis()))
                .orElse(0L);
    }

    private void updateAges() {
        long since = sinceSnapshotMillis();
        pool.updateAges(since);
        lanes.values().forEach(lane -> lane.updateAge(since));
    }

    private final class TileChoice implements TileGrid.Choice {
        @Override
        public String selected() {
            return selectedNode;
        }

        @Override
        public void select(String node) {
            selectedNode = node;
            sceneBounds(node).ifPresent(tile -> {
                boolean onTheLeft = tile.getCenterX() < viewport.visible().getCenterX();
                StackPane.setAlignment(selectedCard, onTheLeft ? Pos.BOTTOM_RIGHT : Pos.BOTTOM_LEFT);
                if (!viewport.visible().contains(tile.getCenterX(), tile.getCenterY())) {
                    viewport.reveal(tile);
                }
            });
            render();
        }

        @Override
        public void zoomTo(String node) {
            zoom(Zoom.CARDS, node);
            pool.existing(node).ifPresent(Node::requestFocus);
        }
    }
}
