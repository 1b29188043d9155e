package org.fulcrum.views.map.cards;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javafx.geometry.Bounds;
import javafx.scene.canvas.GraphicsContext;
import javafx.scene.layout.Background;
import javafx.scene.layout.Pane;
import javafx.scene.layout.Region;
import javafx.scene.paint.Color;
import javafx.scene.paint.Paint;
import javafx.scene.text.Font;
import javafx.scene.text.FontWeight;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Preflight;
import org.fulcrum.views.map.model.Trouble;

/** Draws tiles on a canvas, with the colours of the stylesheet. */
final class TilePainter {
    private static final Font NAME = Font.font("DejaVu Sans", FontWeight.BOLD, 11);
    private static final Font FIGURE = Font.font("DejaVu Sans", 11);
    private static final double CHARACTER_WIDTH = 7.4;
    private static final double FIGURE_WIDTH = 6.2;
    private static final double PADDING = 6;
    private static final double BAR_HEIGHT = 4;
    private static final double EDGE = 3;
    private static final double IDLE_DEMAND = 0.15;

    /** The colours. Each has the style class {@code tile-NAME}. */
    private enum Ink {
        IDLE,
        USED,
        BUSY,
        CROWDED,
        SILENT,
        OFF,
        DEAD,
        TEXT,
        DEAD_TEXT,
        DEAD_EDGE,
        TRACK,
        MEMORY,
        ALLOCATED,
        STALL,
        SELECTED,
        POSSIBLE
    }

    private final Map<Ink, Region> probes = new EnumMap<>(Ink.class);

    /**
     * Creates a painter. A canvas has no styles, so empty regions receive the colours from the stylesheet.
     *
     * @param onColoursChanged called when the theme has changed
     */
    TilePainter(Pane owner, Runnable onColoursChanged) {
        for (Ink ink : Ink.values()) {
            Region probe = new Region();
            probe.getStyleClass()
                    .add("tile-" + ink.name().toLowerCase(Locale.ROOT).replace('_', '-'));
            probe.setManaged(false);
            probe.backgroundProperty().addListener((observed, before, now) -> onColoursChanged.run());
            probes.put(ink, probe);
            owner.getChildren().add(probe);
        }
    }

    /** Returns the width that a tile needs for a name of this length, in pixels. */
    static double widthFor(int characters) {
        return Math.ceil(characters * CHARACTER_WIDTH) + 2 * PADDING;
    }

    private Paint paint(Ink ink) {
        Background background = Objects.requireNonNull(probes.get(ink)).getBackground();
        return background == null
                ? Color.TRANSPARENT
                : background.getFills().getFirst().getFill();
    }

    /** Draws one tile. A large tile also shows figures. */
    void draw(GraphicsContext canvas, Bounds at, MapCard card, boolean large, long sinceSnapshotMillis) {
        NodeSnapshot node = card.node();
        boolean dead = card.trouble() == Trouble.DEAD;
        boolean off = card.off().isPresent();
        boolean silent = !off
                && (card.isNotResponding() || Freshness.of(node.ageMillis() + sinceSnapshotMillis) == Freshness.SILENT);
        double left = at.getMinX() + PADDING;
        double width = at.getWidth() - 2 * PADDING;
        canvas.setFill(paint(dead ? Ink.DEAD : off ? Ink.OFF : silent ? Ink.SILENT : ground(card)));
        canvas.fillRect(at.getMinX(), at.getMinY(), at.getWidth(), at.getHeight());
        canvas.setFill(paint(dead ? Ink.DEAD_TEXT : Ink.TEXT));
        canvas.setFont(NAME);
        canvas.fillText(fit(card.name(), width), left, at.getMinY() + 16);
        canvas.setFont(FIGURE);
        if (large || card.isAbsent() || silent) {
            canvas.fillText(
                    dead ? "dead" : off ? "off" : silent ? "silent" : NodeText.demand(node),
                    left,
                    at.getMinY() + (large ? 31 : 29));
        }
        if (large) {
            canvas.fillText(
                    PlainText.shortened(off ? "maintenance" : programs(card), (int) (width / FIGURE_WIDTH)),
                    left,
                    at.getMinY() + 45);
        }
        if (!card.isAbsent() && !silent) {
            double top = at.getMaxY() - EDGE - 1 - BAR_HEIGHT;
            bar(canvas, left, top, width, card.allocatedMemory(), Ink.ALLOCATED);
            fill(canvas, left, top, width, node.memoryUsedFraction(), Ink.MEMORY);
            if (card.slurm().isPresent()) {
                bar(canvas, left, top - BAR_HEIGHT - 2, width, card.allocatedProcessors(), Ink.ALLOCATED);
            }
        }
        if (card.loss().isPresent()) {
            edge(canvas, at, Ink.DEAD_EDGE);
        } else if (card.trouble() == Trouble.MEMORY) {
            edge(canvas, at, Ink.STALL);
        }
    }

    private void bar(GraphicsContext canvas, double left, double top, double width, double part, Ink ink) {
        fill(canvas, left, top, width, 1, Ink.TRACK);
        fill(canvas, left, top, width, part, ink);
    }

    private void fill(GraphicsContext canvas, double left, double top, double width, double part, Ink ink) {
        canvas.setFill(paint(ink));
        canvas.fillRect(left, top, Math.rint(width * Math.min(1, part)), BAR_HEIGHT);
    }

    /** Draws the frame of the selected tile, or of the target of a drag. */
    void mark(GraphicsContext canvas, Bounds at, Optional<Preflight> preflight) {
        edge(
                canvas,
                at,
                preflight
                        .map(p -> p.allows() ? Ink.POSSIBLE : p.refuses() ? Ink.STALL : Ink.SELECTED)
                        .orElse(Ink.SELECTED));
    }

    private void edge(GraphicsContext canvas, Bounds at, Ink ink) {
        canvas.setFill(paint(ink));
        canvas.fillRect(at.getMinX(), at.getMinY(), at.getWidth(), EDGE);
        canvas.fillRect(at.getMinX(), at.getMaxY() - EDGE, at.getWidth(), EDGE);
        canvas.fillRect(at.getMinX(), at.getMinY(), EDGE, at.getHeight());
        canvas.fillRect(at.getMaxX() - EDGE, at.getMinY(), EDGE, at.getHeight());
    }

    private static Ink ground(MapCard card) {
        double demandPerCpu = card.node().demandPerCpu();
        if (demandPerCpu >= LoadBar.BUSY) {
            return demandPerCpu >= LoadBar.CROWDED ? Ink.CROWDED : Ink.BUSY;
        }
        return demandPerCpu < IDLE_DEMAND && card.allocatedProcessors() == 0 ? Ink.IDLE : Ink.USED;
    }

    private static String programs(MapCard card) {
        NodeAvailability availability = card.node().availability();
        return card.loss()
                .map(loss -> loss.programs().isEmpty()
                                && (loss.silent() || !loss.unreachable().isEmpty())
                        ? Formats.count(OutageText.unreachable(loss).size()) + " cut off"
                        : Formats.count(OutageText.lost(loss).size()) + " lost")
                .orElseGet(() -> availability.isOpen()
                        ? card.slurm()
                                .map(slurm -> PlainText.of(slurm.state()
                                        + (slurm.reason().isEmpty()
                                                ? " " + slurm.allocatedProcessors() + "/" + slurm.processors()
                                                : ": " + slurm.reason())))
                                .orElse(Formats.quantity(card.processes().size(), "program"))
                        : availability.word());
    }

    /** Cuts off the beginning of a long name, because the names of a cluster's nodes usually differ at their end. */
    private static String fit(String name, double width) {
        int room = Math.max(2, (int) (width / CHARACTER_WIDTH));
        return name.length() <= room ? name : "…" + name.substring(name.length() - room + 1);
    }
}
