package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javafx.geometry.HPos;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.ColumnConstraints;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.RowConstraints;
import javafx.util.Duration;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.PressureLabel;
import org.fulcrum.views.kit.Term;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.NodeOutlook;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.NodeText;

/** The figures on the card of a node: speed, guests, processors, memory, pressure, and the state in Slurm. */
final class NodeFacts extends GridPane {
    private static final double LINE_HEIGHT = 19;
    private static final int LINES = 4;
    private static final Duration TOOLTIP_DELAY = Duration.millis(700);

    private final Label processors = Controls.label("caption");
    private final Label speed = Term.SPEED.label();
    private final Label guests = Term.GUESTS.label();
    private final LoadBar demand = LoadBar.forLoad();
    private final Label demandFigure = Controls.label("figure");
    private final LoadBar memory = LoadBar.forFraction();
    private final Label memoryFigure = Controls.label("figure");
    private final PressureLabel cpuPressure = new PressureLabel("cpu");
    private final PressureLabel memoryPressure = new PressureLabel("mem");
    private final PressureLabel ioPressure = new PressureLabel("io");
    private final Label slurmWord = Term.SLURM.label();
    private final Label slurm = Controls.label("slurm-state");
    private final Tooltip details = Controls.tooltip("");
    private Supplier<String> detailText = () -> "";

    NodeFacts() {
        super(10, 0);
        getStyleClass().add("node-facts");
        ColumnConstraints bars = new ColumnConstraints();
        bars.setHgrow(Priority.ALWAYS);
        ColumnConstraints figures = new ColumnConstraints();
        figures.setHalignment(HPos.RIGHT);
        figures.setMinWidth(106);
        getColumnConstraints().addAll(new ColumnConstraints(56), bars, figures);
        IntStream.range(0, LINES).forEach(_ -> getRowConstraints().add(new RowConstraints(LINE_HEIGHT)));
        List.of(speed, guests).forEach(label -> label.setMinWidth(USE_PREF_SIZE));
        List.of(demand, memory).forEach(bar -> bar.setMaxHeight(12));
        add(line(4, processors, speed, Controls.space(), guests), 0, 0, 3, 1);
        addRow(1, Term.WANTED.label(), demand, demandFigure);
        addRow(2, Term.MEMORY.label(), memory, memoryFigure);
        add(Term.PRESSURE.label(), 0, 3);
        add(line(10, cpuPressure, memoryPressure, ioPressure), 1, 3, 2, 1);
        add(slurmWord, 0, LINES);
        add(slurm, 1, LINES, 2, 1);
        slurm.setMinHeight(LINE_HEIGHT);
        Controls.collapseWhenHidden(slurmWord, slurm);
        details.setShowDelay(TOOLTIP_DELAY);
        details.setShowDuration(Duration.INDEFINITE);
        details.setOnShowing(event -> details.setText(detailText.get()));
        Tooltip.install(this, details);
    }

    private static HBox line(double gap, Node... parts) {
        HBox line = new HBox(gap, parts);
        line.setAlignment(Pos.CENTER_LEFT);
        line.setFillHeight(false);
        return line;
    }

    /** Returns the height in pixels. */
    static double heightFor(boolean hasSlurm) {
        return LINE_HEIGHT * (hasSlurm ? LINES + 1 : LINES);
    }

    void show(MapCard card, SnapshotIndex cluster) {
        NodeSnapshot node = card.node();
        processors.setText(Formats.processors(node.cpuCount(), node.cpuMegahertz()) + ",");
        speed.setText(Formats.speed(node.speed()));
        guests.setText(NodeText.guests(node, cluster.omittedCount(node)));
        demand.show(node.demandPerCpu());
        demandFigure.setText(NodeText.demand(node));
        NodeOutlook outlook = cluster.outlook(node.name());
        if (LocalSite.contains(cluster, node)) {
            memory.show(
                    node.memoryUsedFraction(), outlook.expectedUse(node), NodeOutlook.threshold(cluster.snapshot()));
        } else {
            memory.show(node.memoryUsedFraction()); // another site has its own threshold
        }
        memoryFigure.setText((outlook.memoryPerSecond() == 0 ? "" : outlook.memoryPerSecond() > 0 ? "↗ " : "↘ ")
                + NodeText.memory(node));
        // The pressure is an average of 10 s, and stays high for a while on a node that has become idle.
        cpuPressure.show(node.cpuPressurePercent(), node.demandPerCpu() >= LoadBar.BUSY);
        memoryPressure.show(node.memoryPressurePercent());
        ioPressure.show(node.ioPressurePercent());
        demand.showAllocated(card.allocatedProcessors());
        memory.showAllocated(card.allocatedMemory());
        slurm.setText(card.slurm().map(SlurmText::line).orElse(""));
        List.of(slurmWord, slurm).forEach(label -> label.setVisible(card.slurm().isPresent()));
        // To save work, the text is built only while the tooltip is visible.
        detailText = () -> NodeText.tooltip(node, cluster);
        if (details.isShowing()) {
            details.setText(detailText.get());
        }
    }
}
