package org.fulcrum.views.map.cards;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.MapDrag;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.Trouble;

/**
 * The cards and chips that the map needs now. A control lives as long as it stays on the map, so it keeps its keyboard
 * focus and its tooltip.
 */
public final class CardPool {
    private final MapModel model;
    private final Function<String, NodeCard> newCard;
    private final Function<ProcessKey, ProcessChip> newChip;
    private final Function<JobKey, JobChip> newJobChip;
    private final Map<String, NodeCard> cards = new LinkedHashMap<>();
    private final Map<ProcessKey, ProcessChip> chips = new HashMap<>();
    private final Map<JobKey, JobChip> jobChips = new HashMap<>();
    private final Set<String> current = new HashSet<>();
    private final Set<ProcessKey> looseChips = new HashSet<>();
    private int minChips;
    private int maxChips = CardLayout.MAX_CHIP_ROWS;

    private long sinceSnapshotMillis;

    public CardPool(
            MapModel model,
            Function<String, NodeCard> newCard,
            Function<ProcessKey, ProcessChip> newChip,
            Function<JobKey, JobChip> newJobChip) {
        this.newJobChip = newJobChip;
        this.model = model;
        this.newCard = newCard;
        this.newChip = newChip;
    }

    /**
     * Marks all cards as outdated, because the model has changed. Each card has at least {@code placesPerCard} places.
     */
    public void beginUpdate(long since, int placesPerCard, int chipsPerCard) {
        minChips = placesPerCard;
        sinceSnapshotMillis = since;
        current.clear();
        looseChips.clear();
        maxChips = chipsPerCard;
    }

    /** Returns the up-to-date control for a card. */
    public NodeCard control(MapCard card) {
        boolean isNew = !cards.containsKey(card.name());
        NodeCard control = cards.computeIfAbsent(card.name(), newCard);
        if (current.add(card.name())) {
            SnapshotIndex cluster = model.shown().orElseThrow();
            control.show(card, cluster, !model.showsPast());
            List<ProcessSnapshot> subjects = subjects(card, cluster.jobs());
            boolean showsMemory = Trouble.lacksMemory(card.node());
            control.slots()
                    .limit(
                            model.isHeld() && !isNew && !model.hasFixedCards()
                                    ? Math.max(minChips, control.capacity())
                                    : maxChips,
                            showsMemory);
            control.slots()
                    .update(
                            subjects,
                            model::isOfInterest,
                            isNew ? ChipSlots.Freedom.ANY : freedom(),
                            cluster.snapshot().takenAt().toEpochMilli());
            List<SlurmOverview.Job> unmanaged =
                    card.slurm().isPresent() ? cluster.slurm().unmanagedOn(card.name()) : List.of();
            // In a large cluster, the overview lists only some jobs of each node.
            int all = Math.max(
                    subjects.size() + unmanaged.size(),
                    card.slurm()
                            .filter(slurm -> slurm.jobs().size() < slurm.jobCount())
                            .map(SlurmOverview.Node::jobCount)
                            .orElse(0));
            control.showChips(
                    subject -> chip(subject, cluster.jobs(), showsMemory),
                    unmanaged,
                    model.jobMarks(),
                    all,
                    cluster.snapshot().takenAt());
            control.showMarks(model.nodes().contains(card.name()), model.refusesDrag(card.node()));
            control.highlight(model.drag()
                    .filter(drag -> drag.over().equals(Optional.of(card.name())))
                    .flatMap(MapDrag::preflight));
            control.updateAge(sinceSnapshotMillis);
        }
        return control;
    }

    /** Returns what gets a chip. The total of a job stands for those of its processes that run at home. */
    private static List<ProcessSnapshot> subjects(MapCard card, JobIndex jobs) {
        List<ProcessSnapshot> subjects = new ArrayList<>();
        jobs.groupsAt(card.name()).forEach(job -> subjects.add(job.total()));
        Set<String> usersWithJobs = subjects.stream().map(ProcessSnapshot::user).collect(Collectors.toSet());
        card.processes().stream()
                .filter(process -> jobOf(process, jobs).isEmpty())
                .filter(process -> !(isNewAtHome(process) && usersWithJobs.contains(process.user())))
                .forEach(subjects::add);
        return subjects;
    }

    /** Scripts start processes all the time. The answer of their node does not list them yet. */
    private static boolean isNewAtHome(ProcessSnapshot process) {
        return process.node().equals(process.key().home()) && process.aliveMillis() < ChipSlots.MIN_AGE_MILLIS;
    }

    private static Optional<JobEntry> jobOf(ProcessSnapshot subject, JobIndex jobs) {
        return jobs.groupOf(subject.key()).filter(job -> job.home().equals(subject.node()));
    }

    private Chip chip(ProcessSnapshot subject, JobIndex jobs, boolean showsMemory) {
        Optional<JobEntry> job = jobOf(subject, jobs);
        if (job.isEmpty()) {
            return chip(subject, showsMemory);
        }
        JobChip chip = jobChips.computeIfAbsent(job.get().job().key(), newJobChip);
        chip.show(job.get(), model, showsMemory);
        return chip;
    }

    private ChipSlots.Freedom freedom() {
        return model.drag().isPresent()
                ? ChipSlots.Freedom.FROZEN
                : model.hasFirstReports()
                        ? ChipSlots.Freedom.REARRANGE
                        : model.isHeld() ? ChipSlots.Freedom.HELD : ChipSlots.Freedom.ANY;
    }

    /** Returns the up-to-date chip of a program that is on no card. */
    public ProcessChip looseChip(ProcessSnapshot program) {
        looseChips.add(program.key());
        return chip(program, false);
    }

    private ProcessChip chip(ProcessSnapshot program, boolean showsMemory) {
        ProcessChip chip = chips.computeIfAbsent(program.key(), newChip);
        chip.show(program, model, showsMemory);
        return chip;
    }

    /** Forgets the cards that are not on the map any more, and their chips. */
    public void dropUnused() {
        cards.values().removeIf(card -> card.getScene() == null);
        current.retainAll(cards.keySet());
        Set<Chip> used = new HashSet<>();
        cards.values().forEach(card -> used.addAll(card.chips()));
        chips.values().removeIf(chip -> !used.contains(chip) && !looseChips.contains(chip.key()));
        jobChips.values().retainAll(used);
    }

    public void updateAges(long since) {
        sinceSnapshotMillis = since;
        cards.values().forEach(card -> card.updateAge(since));
    }

    /** Returns the control of a node, if the map has one now. */
    public Optional<NodeCard> existing(String node) {
        return Optional.ofNullable(cards.get(node));
    }

    /** Returns the chip with an ID, if the map has one now. */
    public Optional<Chip> chipWithId(String id) {
        return Stream.<Chip>concat(chips.values().stream(), jobChips.values().stream())
                .filter(chip -> chip.getId().equals(id))
                .findFirst();
    }
}
