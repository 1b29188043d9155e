package org.fulcrum.views.map.cards;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javafx.css.PseudoClass;
import javafx.geometry.HPos;
import javafx.geometry.Pos;
import javafx.scene.AccessibleRole;
import javafx.scene.Node;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.OverrunStyle;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.ColumnConstraints;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import javafx.util.Duration;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.AgeLabel;
import org.fulcrum.views.kit.AvailabilityBadge;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.PressureLabel;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.data.SwitchOff;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Preflight;
import org.jspecify.annotations.Nullable;

/**
 * Card of one node on the map. Shows the node's name, availability, speed, wanted processors, memory and pressure, and
 * the age of this information. Below are the chips of its programs. The card of a dead node shows its losses instead.
 */
public final class NodeCard extends VBox implements NodeControl {
    /** Min width of a readable card, in pixels. */
    public static final double MIN_WIDTH = 306;

    private static final double GAP = 6;
    private static final double CHIP_GAP = 2;
    private static final double FRAME_HEIGHT = 44;
    private static final double FACTS_HEIGHT = 84;
    private static final double FOOTER_HEIGHT = 14;
    private static final PseudoClass STALE = PseudoClass.getPseudoClass("stale");
    private static final PseudoClass SILENT = PseudoClass.getPseudoClass("silent");
    private static final PseudoClass NOT_RESPONDING = PseudoClass.getPseudoClass("not-responding");
    private static final PseudoClass DEAD = PseudoClass.getPseudoClass("dead");
    private static final PseudoClass TARGET = PseudoClass.getPseudoClass("target");
    private static final PseudoClass POSSIBLE = PseudoClass.getPseudoClass("possible");
    private static final PseudoClass IMPOSSIBLE = PseudoClass.getPseudoClass("impossible");
    private static final PseudoClass REFUSING = PseudoClass.getPseudoClass("refusing");
    private static final Duration TOOLTIP_DELAY = Duration.millis(700);

    private final String name;
    private final ChipSlots slots = new ChipSlots();
    private final AgeLabel age = new AgeLabel();
    private final AvailabilityBadge availability = new AvailabilityBadge();
    private final Label deadBadge = Controls.label("dead-badge", "dead");
    private final Tooltip details = Controls.tooltip("");
    private final Label processors = Controls.label("caption");
    private final Label guests = Controls.label("caption");
    private final LoadBar demand = LoadBar.forLoad();
    private final Label demandFigure = Controls.label("figure");
    private final LoadBar memory = LoadBar.forFraction();
    private final Label memoryFigure = Controls.label("figure");
    private final PressureLabel cpuPressure = new PressureLabel("cpu");
    private final PressureLabel memoryPressure = new PressureLabel("mem");
    private final PressureLabel ioPressure = new PressureLabel("io");
    private final VBox facts = new VBox(6);
    private final LossList losses;
    private final VBox chips = new VBox(CHIP_GAP);
    private final List<Region> gaps = new ArrayList<>();
    private final Label emptyText = Controls.label("card-note");
    private final Hyperlink more = new Hyperlink();
    private MapModel.@Nullable Card shown;
    private @Nullable SnapshotIndex shownCluster;

    public NodeCard(String name, HomePalette palette, ZoneId zone, Runnable onDismiss, Runnable onMore) {
        super(GAP);
        this.name = name;
        this.losses = new LossList(zone, onDismiss);
        getStyleClass().add("node-card");
        setId(id(name));
        setFocusTraversable(true);
        setAccessibleRole(AccessibleRole.NODE);
        chips.getStyleClass().add("node-chips");
        emptyText.setWrapText(true);
        more.getStyleClass().add("card-more");
        more.setOnAction(event -> onMore.run());
        fillFacts();
        Controls.collapseWhenHidden(deadBadge, age, facts, losses, chips, more);
        getChildren().addAll(header(palette), facts, chips, more, losses);
    }

    /** Returns the ID of a node's card, for stylesheets and tests. */
    public static String id(String name) {
        return "card-" + name;
    }

    /** Returns the height of a card with a number of places for chips, in pixels. */
    public static double heightFor(MapModel.Card card, int places) {
        double living = card.isDown()
                ? 0
                : FACTS_HEIGHT + Math.max(1, places) * (Chip.HEIGHT + CHIP_GAP) + FOOTER_HEIGHT + 3 * GAP;
        return FRAME_HEIGHT
                + living
                + card.loss().map(loss -> GAP + LossList.heightFor(loss)).orElse(0.0);
    }

    private HBox header(HomePalette palette) {
        Region swatch = new Region();
        swatch.getStyleClass().addAll("home-swatch", palette.styleClass(name));
        swatch.setMinWidth(USE_PREF_SIZE);
        age.setMinWidth(USE_PREF_SIZE);
        Label title = Controls.label("node-name", name);
        title.setTextOverrun(OverrunStyle.LEADING_ELLIPSIS);
        HBox header = new HBox(8, swatch, title, Controls.space(), availability, deadBadge, age);
        header.setAlignment(Pos.CENTER_LEFT);
        return header;
    }

    private void fillFacts() {
        GridPane grid = new GridPane(10, 5);
        ColumnConstraints bars = new ColumnConstraints();
        bars.setHgrow(Priority.ALWAYS);
        ColumnConstraints figures = new ColumnConstraints();
        figures.setHalignment(HPos.RIGHT);
        figures.setMinWidth(106);
        grid.getColumnConstraints().addAll(new ColumnConstraints(56), bars, figures);
        grid.addRow(0, Controls.label("caption", "Wanted"), demand, demandFigure);
        grid.addRow(1, Controls.label("caption", "Memory"), memory, memoryFigure);
        processors.setMinWidth(USE_PREF_SIZE);
        grid.add(Controls.label("caption", "Pressure"), 0, 2);
        grid.add(new HBox(10, cpuPressure, memoryPressure, ioPressure), 1, 2, 2, 1);
        facts.getChildren().addAll(new HBox(processors, Controls.space(), guests), grid);
        facts.getStyleClass().add("node-facts");
        facts.setMinHeight(FACTS_HEIGHT);
        details.setShowDelay(TOOLTIP_DELAY);
        details.setShowDuration(Duration.INDEFINITE);
        details.setOnShowing(event -> updateTooltip());
        Tooltip.install(facts, details);
    }

    /** Shows the latest information about the node. */
    void show(MapModel.Card card, SnapshotIndex cluster, boolean takesOrders) {
        NodeSnapshot node = card.node();
        shown = card;
        shownCluster = cluster;
        boolean drained = node.availability().state() == NodeAvailability.State.DRAINED;
        availability.show(
                card.isDown() ? NodeAvailability.OPEN : node.availability(),
                drained && SwitchOff.isSafe(cluster, name));
        emptyText.setText(
                drained
                        ? SwitchOff.text(cluster, name)
                        : card.processes().isEmpty() && cluster.omittedCount(node) == 0 ? "No program runs here" : "");
        List.of(facts, chips, age).forEach(part -> part.setVisible(!card.isDown()));
        deadBadge.setVisible(card.isDown());
        deadBadge.setText(card.downWord());
        deadBadge.pseudoClassStateChanged(NOT_RESPONDING, card.isNotResponding());
        pseudoClassStateChanged(NOT_RESPONDING, card.isNotResponding());
        losses.setVisible(card.loss().isPresent());
        card.loss()
                .ifPresent(loss -> losses.show(
                        loss, takesOrders && cluster.access().refusalForNodes().isEmpty()));
        pseudoClassStateChanged(DEAD, card.loss().isPresent());
        processors.setText(NodeText.processors(node));
        guests.setText(NodeText.guests(node, cluster.omittedCount(node)));
        demand.show(node.demandPerCpu());
        demandFigure.setText(NodeText.demand(node));
        memory.show(node.memoryUsedFraction());
        memoryFigure.setText(NodeText.memory(node));
        // The pressure is an average of 10 s, and stays high for a while on a node that has become idle.
        cpuPressure.show(node.cpuPressurePercent(), node.demandPerCpu() >= LoadBar.BUSY);
        memoryPressure.show(node.memoryPressurePercent());
        ioPressure.show(node.ioPressurePercent());
        if (details.isShowing()) {
            updateTooltip();
        }
        setAccessibleText(card.isDown() ? "node " + name + ", " + card.downWord() : NodeText.accessible(node));
    }

    /** Updates the text of the tooltip. To save work, this is done only while the tooltip is visible. */
    private void updateTooltip() {
        if (shown != null && shownCluster != null) {
            details.setText(NodeText.tooltip(shown.node(), shownCluster));
        }
    }

    /** Updates the shown age: the age in the snapshot plus the time since the snapshot. */
    void updateAge(long sinceSnapshotMillis) {
        if (shown != null) {
            long currentAge = shown.node().ageMillis() + sinceSnapshotMillis;
            Freshness freshness = shown.isDown() ? Freshness.FRESH : Freshness.of(currentAge);
            age.show(currentAge);
            pseudoClassStateChanged(STALE, freshness == Freshness.STALE);
            pseudoClassStateChanged(SILENT, freshness == Freshness.SILENT);
        }
    }

    public ChipSlots slots() {
        return slots;
    }

    /** Shows a chip or a gap for each place, and counts the programs that have no chip. */
    void showChips(Function<ProcessSnapshot, Chip> chipOf, int programs) {
        List<Node> rows = new ArrayList<>();
        int withChip = 0;
        for (Optional<ProcessSnapshot> slot : slots.slots()) {
            rows.add(slot.isPresent() ? chipOf.apply(slot.get()) : gap(rows.size()));
            withChip += slot.isPresent() ? 1 : 0;
        }
        ListSync.sync(
                chips.getChildren(),
                withChip > 0 ? rows : emptyText.getText().isEmpty() ? List.of() : List.of(emptyText));
        more.setText(
                withChip == 0 ? Formats.quantity(programs, "new program") : "and " + (programs - withChip) + " more");
        more.setVisible(chips.isVisible() && programs > withChip);
    }

    private Region gap(int place) {
        while (gaps.size() <= place) {
            Region gap = new Region();
            gap.setMinHeight(Chip.HEIGHT);
            gaps.add(gap);
        }
        return gaps.get(place);
    }

    /** Returns the chips from top to bottom. */
    public List<Chip> chips() {
        return chips.getChildren().stream()
                .filter(Chip.class::isInstance)
                .map(Chip.class::cast)
                .toList();
    }

    /** Dims the card while the user drags something that the node would refuse. */
    void showRefusing(boolean refuses) {
        pseudoClassStateChanged(REFUSING, refuses);
    }

    /** Highlights the card while programs are dragged over it. An empty value removes the highlight. */
    void highlight(Optional<Preflight> preflight) {
        pseudoClassStateChanged(TARGET, preflight.isPresent());
        pseudoClassStateChanged(POSSIBLE, preflight.filter(Preflight::allows).isPresent());
        pseudoClassStateChanged(IMPOSSIBLE, preflight.filter(Preflight::refuses).isPresent());
    }

    @Override
    public String name() {
        return name;
    }
}
