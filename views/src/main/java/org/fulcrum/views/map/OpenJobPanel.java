package org.fulcrum.views.map;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import javafx.scene.control.Button;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.cards.Chip;
import org.fulcrum.views.map.cards.ProcessChip;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.RankPlaces;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The processes of the open job, beside the map. Each has a chip that can be dragged, and that names its node. */
final class OpenJobPanel extends VBox {
    private static final int MAX_CHIPS = 64;
    private static final double CHIP_GAP = 2;
    private static final double MAX_HEIGHT_SHARE = 0.3;

    private final MapModel model;
    private final Function<ProcessKey, ProcessChip> newChip;
    private final Map<ProcessKey, ProcessChip> chips = new HashMap<>();
    private final Label title = Controls.label("section-title");
    private final Label facts = Controls.paragraph("open-job-facts", "caption");
    private final Label parts = Controls.paragraph("open-job-parts", "caption");
    private final Label ranks = Controls.paragraph("open-job-ranks", "caption");
    private final VBox list = new VBox(CHIP_GAP);
    private final ScrollPane scroll = new ScrollPane(list);
    private final Hyperlink page = new Hyperlink();

    OpenJobPanel(MapModel model, JobCommands commands, Function<ProcessKey, ProcessChip> newChip) {
        super(6);
        this.model = model;
        this.newChip = newChip;
        setId("open-job");
        getStyleClass().add("open-job");
        setVisible(false);
        scroll.setMinHeight(Chip.HEIGHT + 2 * CHIP_GAP);
        Controls.collapseWhenHidden(this, parts, ranks);
        Button close = Controls.iconButton("open-job-close", new FontIcon(Feather.X), "Close the job");
        close.setOnAction(event -> model.openJob().ifPresent(job -> model.toggleJob(job.id())));
        page.setId("open-job-page");
        page.setOnAction(event -> model.openJob().ifPresent(job -> commands.showJob(job.id())));
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        scroll.setFocusTraversable(false);
        list.setOnMousePressed(MouseEvent::consume); // otherwise the scroll pane takes the focus from the chip
        getChildren().addAll(Controls.row(title, Controls.space(), close), facts, parts, ranks, scroll, page);
    }

    void render() {
        Optional<JobEntry> open = model.openJob();
        setVisible(open.isPresent());
        List<ProcessSnapshot> shown = open.map(this::show).orElse(List.of());
        chips.keySet().retainAll(shown.stream().map(ProcessSnapshot::key).collect(Collectors.toSet()));
        ListSync.sync(list.getChildren(), shown.stream().map(this::chip).toList());
        double room = getScene() == null ? 0 : getScene().getHeight() * MAX_HEIGHT_SHARE;
        scroll.setPrefHeight(Math.min(room, shown.size() * (Chip.HEIGHT + CHIP_GAP) + CHIP_GAP));
    }

    /** Shows the texts, and returns the processes that get chips. */
    private List<ProcessSnapshot> show(JobEntry job) {
        JobIndex jobs = model.shown().orElseThrow().jobs();
        JobEntry whole = jobs.whole(job);
        int unlisted =
                whole.wholeMemberCount() - Math.min(MAX_CHIPS, whole.processes().size());
        Optional<RankPlaces> places =
                RankPlaces.of(job, model.shown().orElseThrow().snapshot());
        ranks.setText(places.map(RankPlaces::describe).orElse(""));
        ranks.setVisible(places.isPresent());
        title.setText(job.nameWithPart());
        parts.setText(job.describeParts());
        parts.setVisible(job.hasParts());
        facts.setText("%s, home %s, %s%s"
                .formatted(
                        PlainText.of(job.job().user()),
                        job.home(),
                        Formats.bytes(job.total().residentBytes()),
                        job.job().obstacle().isEmpty()
                                ? ""
                                : ". Cannot migrate: " + NodeWords.of(job.job().obstacle())));
        page.setText(unlisted > 0 ? "and " + unlisted + " more on its page" : "Page of the job");
        return whole.processes().stream()
                .sorted(Comparator.comparing((ProcessSnapshot process) -> jobs.rank(process.key()) < 0)
                        .thenComparingInt(process -> jobs.rank(process.key()))
                        .thenComparing(ProcessSnapshot::key))
                .limit(MAX_CHIPS)
                .toList();
    }

    private ProcessChip chip(ProcessSnapshot process) {
        ProcessChip chip = chips.computeIfAbsent(process.key(), newChip);
        chip.setId("member-" + ProcessChip.id(process.key()));
        chip.show(process, model, false);
        chip.showNode(process.node());
        return chip;
    }
}
