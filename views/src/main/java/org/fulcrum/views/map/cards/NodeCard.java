package org.fulcrum.views.map.cards;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.AccessibleRole;
import javafx.scene.control.Button;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.OverrunStyle;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import javafx.scene.shape.Rectangle;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.AgeLabel;
import org.fulcrum.views.kit.AvailabilityBadge;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.NodeOutlook;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.data.SwitchOff;
import org.fulcrum.views.map.model.JobMarks;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Preflight;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Card of one node on the map. Shows the node's name, availability and figures, and the age of this information. Below
 * are the chips of its jobs and programs. The card of a dead node shows its losses instead, and that of a node that is
 * off shows the order.
 */
public final class NodeCard extends VBox implements NodeControl {
    /** Min width of a readable card, in pixels. */
    public static final double MIN_WIDTH = 306;

    /** From this width on, the button for a maintenance has a text beside its icon. */
    private static final double WIDE = 400;

    private static final double GAP = 3;
    private static final double HEADER_HEIGHT = 24;
    private static final double FRAME_HEIGHT = HEADER_HEIGHT + 14;
    private static final double FOOTER_HEIGHT = 15;
    private static final double OFF_HEIGHT = 72;

    private static final PseudoClass STALE = PseudoClass.getPseudoClass("stale");
    private static final PseudoClass SILENT = PseudoClass.getPseudoClass("silent");
    private static final PseudoClass NOT_RESPONDING = PseudoClass.getPseudoClass("not-responding");
    private static final PseudoClass DEAD = PseudoClass.getPseudoClass("dead");
    private static final PseudoClass OFF = PseudoClass.getPseudoClass("off");
    private static final PseudoClass TARGET = PseudoClass.getPseudoClass("target");
    private static final PseudoClass POSSIBLE = PseudoClass.getPseudoClass("possible");
    private static final PseudoClass IMPOSSIBLE = PseudoClass.getPseudoClass("impossible");
    private static final PseudoClass REFUSING = PseudoClass.getPseudoClass("refusing");

    /** The actions of the card's buttons and links. */
    public record Actions(Runnable maintain, Runnable dismiss, Runnable showMore) {}

    private final String name;
    private final ZoneId zone;
    private final ChipSlots slots = new ChipSlots();
    private final AgeLabel age = new AgeLabel();
    private final AvailabilityBadge availability = new AvailabilityBadge();
    private final Label deadBadge = Controls.label("dead-badge", "dead");
    private final Button maintain = new Button(null, new FontIcon(Feather.TOOL));
    private final NodeFacts facts = new NodeFacts();
    private final Label absence = Controls.label("absence");
    private final LossList losses;
    private final ChipArea chips = new ChipArea();
    private final List<SlurmJobRow> slurmRows = new ArrayList<>();
    private final Label emptyText = Controls.label("card-note");
    private final Hyperlink more = new Hyperlink();
    private final Label rebootNote = Controls.label("reboot-note");
    private final Hyperlink pastLoss = new Hyperlink();
    private final HBox footer = new HBox(8, more, Controls.space(), pastLoss, rebootNote);
    private final Rectangle clip = new Rectangle();
    private @Nullable MapCard shown;
    private List<Optional<Region>> content = List.of();
    private int total;
    private int chipColumns = 1;

    public NodeCard(String name, HomePalette palette, ZoneId zone, Actions actions) {
        super(GAP);
        this.name = name;
        this.zone = zone;
        losses = new LossList(zone, actions.dismiss());
        getStyleClass().add("node-card");
        setId(id(name));
        setFocusTraversable(true);
        setAccessibleRole(AccessibleRole.NODE);
        maintain.getStyleClass().add("card-maintain");
        maintain.setMinWidth(USE_PREF_SIZE);
        maintain.setAccessibleText("maintenance of " + name);
        maintain.setTooltip(Controls.tooltip("Maintenance: cordon, drain, switch off or reboot (M)"));
        maintain.setFocusTraversable(false); // the card itself takes the key
        maintain.setOnAction(event -> actions.maintain().run());
        absence.setWrapText(true);
        more.getStyleClass().add("card-more");
        more.setOnAction(event -> actions.showMore().run());
        pastLoss.getStyleClass().addAll("card-more", "past-loss");
        pastLoss.setOnAction(event -> actions.dismiss().run());
        footer.setMinHeight(FOOTER_HEIGHT);
        Controls.collapseWhenHidden(deadBadge, age, maintain, facts, absence, losses, chips, footer, pastLoss);
        getChildren().addAll(header(palette), facts, chips, footer, absence, losses);
    }

    /** Returns the ID of a node's card, for stylesheets and tests. */
    public static String id(String name) {
        return "card-" + name;
    }

    /** Returns the height of the card of a living node without its chips, in pixels. */
    public static double frameHeight(boolean hasSlurm) {
        return FRAME_HEIGHT + NodeFacts.heightFor(hasSlurm) + FOOTER_HEIGHT + 3 * GAP;
    }

    /** Returns the height of a card with a number of rows of chips, in pixels. */
    public static double heightFor(MapCard card, int rows) {
        double own = card.isAbsent()
                ? FRAME_HEIGHT + (card.off().isPresent() ? OFF_HEIGHT : 0)
                : frameHeight(card.slurm().isPresent()) + rows * ChipArea.ROW_HEIGHT;
        return own
                + card.loss()
                        .filter(_ -> card.isAbsent())
                        .map(loss -> GAP + LossList.heightFor(loss))
                        .orElse(0.0);
    }

    private HBox header(HomePalette palette) {
        Region swatch = new Region();
        swatch.getStyleClass().addAll("home-swatch", palette.styleClass(name));
        swatch.setMinWidth(USE_PREF_SIZE);
        age.setMinWidth(USE_PREF_SIZE);
        Label title = Controls.label("node-name", name);
        title.setTextOverrun(OverrunStyle.LEADING_ELLIPSIS);
        HBox header = new HBox(7, swatch, title, Controls.space(), availability, deadBadge, age, maintain);
        header.setAlignment(Pos.CENTER_LEFT);
        header.setMinHeight(HEADER_HEIGHT);
        return header;
    }

    /** Shows the latest information about the node. */
    void show(MapCard card, SnapshotIndex cluster, boolean takesOrders) {
        NodeSnapshot node = card.node();
        shown = card;
        boolean drained = node.availability().state() == NodeAvailability.State.DRAINED;
        availability.show(
                card.isAbsent() ? NodeAvailability.OPEN : node.availability(),
                drained && SwitchOff.isSafe(cluster, name));
        emptyText.setText(
                drained
                        ? SwitchOff.text(cluster, name)
                        : card.processes().isEmpty() && cluster.omittedCount(node) == 0 ? "No program runs here" : "");
        rebootNote.setText(cluster.rebootStage(name)
                .map(stage -> stage == RebootStage.WAITING ? "waits for its reboot" : "rolling reboot")
                .or(() -> Optional.of(cluster.outlook(name))
                        .filter(outlook -> outlook.nearsThreshold(node, NodeOutlook.threshold(cluster.snapshot())))
                        .flatMap(outlook -> outlook.nextToLeave(cluster.snapshot()))
                        .map(next -> "next to leave: " + next))
                .orElse(""));
        List.of(facts, chips, footer).forEach(part -> part.setVisible(!card.isAbsent()));
        maintain.setVisible(takesOrders && !card.isAbsent() && LocalSite.contains(cluster, node));
        facts.show(card, cluster);
        showOutage(
                card, cluster, takesOrders && cluster.access().refusalForNodes().isEmpty());
        setAccessibleText(
                card.isAbsent()
                        ? "node " + name + ", "
                                + card.off().map(off -> Formats.off(off, zone)).orElse(card.downWord())
                        : NodeText.accessible(node)
                                + card.slurm()
                                        .map(slurm -> ", in Slurm " + SlurmText.line(slurm))
                                        .orElse(""));
    }

    private void showOutage(MapCard card, SnapshotIndex cluster, boolean canDismiss) {
        deadBadge.setVisible(card.isAbsent());
        deadBadge.setText(card.off().isPresent() ? "off" : card.downWord());
        deadBadge.pseudoClassStateChanged(NOT_RESPONDING, card.isNotResponding());
        absence.setVisible(card.off().isPresent());
        card.off()
                .ifPresent(off ->
                        absence.setText(PlainText.of("Off for maintenance since " + Formats.time(off.since(), zone))
                                + (off.orderedBy().isEmpty()
                                        ? ""
                                        : "\n"
                                                + PlainText.of("Ordered by " + off.orderedBy()
                                                        + (off.reason().isEmpty() ? "" : ": " + off.reason())))));
        losses.setVisible(card.loss().isPresent() && card.isAbsent());
        card.loss().ifPresent(loss -> losses.show(loss, cluster, canDismiss));
        // The card of a node that is back has no room for the list. The side panel names the lost jobs.
        pastLoss.setVisible(card.loss().isPresent());
        pastLoss.setDisable(!canDismiss);
        pastLoss.setText(card.loss().isPresent() ? "Dismiss outage: " + losses.summary() : "");
        pseudoClassStateChanged(NOT_RESPONDING, card.isNotResponding());
        pseudoClassStateChanged(DEAD, card.loss().isPresent());
        pseudoClassStateChanged(OFF, card.off().isPresent());
    }

    /** Updates the shown age: the age in the snapshot plus the time since the snapshot. */
    void updateAge(long sinceSnapshotMillis) {
        if (shown != null) {
            long currentAge = shown.node().ageMillis() + sinceSnapshotMillis;
            Freshness freshness = shown.isAbsent() ? Freshness.FRESH : Freshness.of(currentAge);
            age.show(currentAge);
            // On a narrow card, a badge and the age together would leave no room for the name.
            age.setVisible(!shown.isAbsent()
                    && (freshness != Freshness.FRESH || !availability.isVisible() || getMinWidth() >= WIDE));
            pseudoClassStateChanged(STALE, freshness == Freshness.STALE);
            pseudoClassStateChanged(SILENT, freshness == Freshness.SILENT);
        }
    }

    ChipSlots slots() {
        return slots;
    }

    /** Returns the number of places that the card has at its present size. */
    int capacity() {
        return chips.capacity();
    }

    /** Returns the number of rows that all chips would need in some columns; at least 1. */
    public int wantedRows(int columns) {
        return Math.clamp(Math.ceilDiv(content.size(), columns), 1, CardLayout.MAX_CHIP_ROWS);
    }

    /** Sets the size. The chips get the room that remains. */
    public void setCell(double width, double height, int columns) {
        setMinSize(width, height);
        setMaxSize(width, height);
        maintain.setText(width >= WIDE ? "Maintenance…" : null);
        chipColumns = columns;
        arrange();
    }

    /**
     * Shows a chip or a gap for each place, and then the jobs of Slurm that Fulcrum does not manage.
     *
     * @param all the number of all jobs and programs on the node
     */
    void showChips(
            Function<ProcessSnapshot, Chip> chipOf,
            List<SlurmOverview.Job> unmanaged,
            JobMarks marks,
            int all,
            Instant now) {
        List<Optional<Region>> places = new ArrayList<>();
        slots.slots().forEach(slot -> places.add(slot.map(chipOf)));
        for (int i = 0; i < Math.min(unmanaged.size(), 2 * CardLayout.MAX_CHIP_ROWS); i++) {
            if (i == slurmRows.size()) {
                slurmRows.add(new SlurmJobRow(marks));
            }
            slurmRows.get(i).show(unmanaged.get(i), now);
            places.add(Optional.of(slurmRows.get(i)));
        }
        content = places;
        total = all;
        arrange();
    }

    private void arrange() {
        if (shown == null) {
            return;
        }
        double room = Math.max(0, getMinHeight()) - heightFor(shown, 0);
        chips.setPlaces(Math.clamp((int) (room / ChipArea.ROW_HEIGHT), 1, CardLayout.MAX_CHIP_ROWS), chipColumns);
        boolean isEmpty = content.stream().allMatch(Optional::isEmpty);
        int placed = chips.show(isEmpty ? List.of(Optional.of(emptyText)) : content) - (isEmpty ? 1 : 0);
        more.setText(placed == 0 ? Formats.quantity(total, "new program") : "and " + (total - placed) + " more");
        more.setVisible(total > placed);
        // A card keeps its height under the pointer, also when a list of losses appears.
        clip.setWidth(Math.max(0, getMinWidth()));
        clip.setHeight(Math.max(0, getMinHeight()));
        setClip(room < (shown.isAbsent() ? 0 : ChipArea.ROW_HEIGHT) ? clip : null);
    }

    /** Returns the chips in the order of their places. */
    public List<Chip> chips() {
        return chips.getChildren().stream()
                .filter(Chip.class::isInstance)
                .map(Chip.class::cast)
                .toList();
    }

    /**
     * Shows whether the user has selected the node, and dims the card while the user drags something that the node
     * would refuse.
     */
    void showMarks(boolean isSelected, boolean refuses) {
        pseudoClassStateChanged(Chip.SELECTED, isSelected);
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
