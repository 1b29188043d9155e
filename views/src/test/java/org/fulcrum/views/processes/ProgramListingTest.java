package org.fulcrum.views.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class ProgramListingTest {

    private static final Comparator<ProgramEntry> BY_NODE = Comparator.comparing(ProgramEntry::node);

    private ProgramListing listing = ProgramListing.EMPTY;

    private List<String> list(boolean held, ClusterBuilder cluster) {
        listing = ProgramListing.of(
                cluster.index(), JobTree.CLOSED, new ProcessFilter(""), BY_NODE, listing.rows(), held);
        return listing.rows().list().stream()
                .map(program -> program.key().pid() + " " + program.state())
                .toList();
    }

    /** Returns a cluster in which the program with pid i + 1 runs on {@code nodes[i]}. */
    private static ClusterBuilder running(String... nodes) {
        return new ClusterBuilder()
                .processes(IntStream.range(0, nodes.length)
                        .mapToObj(i -> Samples.process("n1", i + 1, nodes[i]))
                        .toArray(ProcessSnapshot[]::new));
    }

    @Test
    void rowsThatBecomeEqualKeepTheirOrder() {
        assertEquals(List.of("2 away", "1 away"), list(false, running("n3", "n2")));
        assertEquals(List.of("2 away", "1 away"), list(false, running("n2", "n2")));
    }

    @Test
    void heldRowsKeepTheirPlacesAlsoWhenTheirProgramsEnd() {
        list(false, running("n3", "n2"));
        assertEquals(List.of("2 ended", "1 at home"), list(true, running("n1")));
        assertEquals(List.of("2 away", "1 away", "3 at home"), list(true, running("n2", "n3", "n1")));
        assertEquals(List.of("1 at home"), list(false, running("n1")));
    }

    @Test
    void lostProgramsComeFirstUntilTheLossIsDismissed() {
        NodeLoss death = Samples.death("n3", Samples.process("n1", 2, "n3"), Samples.process("n3", 9, "n3"));
        assertEquals(
                List.of("2 lost", "9 lost", "1 at home"),
                list(false, running("n1", "n3").losses(death)));
        assertEquals("3 programs, 2 lost", listing.summary());
        assertEquals(List.of("1 at home"), list(false, running("n1")));
    }

    @Test
    void programsOfASilentNodeAreUnreachableAndNotLost() {
        NodeLoss death = Samples.death("n2", Samples.process("n2", 9, "n2"));
        NodeLoss silent = new NodeLoss("n2", "a", death.since(), false, List.of(), true, death.programs());
        SnapshotIndex cluster = new SnapshotIndex(new ClusterBuilder()
                .processes(Samples.process("n1", 1, "n2"), Samples.process("n1", 2, "n1"))
                .losses(silent)
                .build());

        ProgramListing listing = ProgramListing.of(
                cluster, JobTree.CLOSED, program -> true, ProgramListing.BY_HOME, ProgramListing.EMPTY.rows(), false);

        assertEquals("3 programs, 2 unreachable", listing.summary());
        assertEquals(
                List.of("unreachable", "unreachable", "at home"),
                listing.rows().list().stream().map(ProgramEntry::state).toList());
    }

    @Test
    void processesOfAJobAreListedBelowItWhenItIsOpenOrTheyMatch() {
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        ProcessSnapshot away = Samples.process("n1", 9, "n2");
        SnapshotIndex cluster = ScriptedJobs.index(
                Samples.cluster(first, Samples.process("n1", 8, "n1"), away),
                "admin",
                ScriptedJobs.job("j-1", first, away));
        BiFunction<JobTree, String, String> rows = (tree, filter) -> ProgramListing.of(
                        cluster,
                        tree,
                        new ProcessFilter(filter),
                        ProgramListing.BY_HOME,
                        ProgramListing.EMPTY.rows(),
                        false)
                .rows()
                .list()
                .stream()
                .map(ProgramEntry::rowKey)
                .toList()
                .toString();

        assertEquals("[j-1, n1:8]", rows.apply(JobTree.CLOSED, ""));
        assertEquals("[j-1, n1:7, n1:9, n1:8]", rows.apply(JobTree.CLOSED.with("j-1", true), ""));
        assertEquals("[j-1, n1:9]", rows.apply(JobTree.CLOSED, "n2"));
    }

    @Test
    void partsOfAJobShareOneRow() {
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        ProcessSnapshot second = Samples.process("n2", 9, "n2");
        SnapshotIndex cluster = ScriptedJobs.index(
                Samples.cluster(first, second),
                "admin",
                ScriptedJobs.part(ScriptedJobs.job("j-1", first), ""),
                ScriptedJobs.part(ScriptedJobs.job("j-1p1", second), ""));

        listing = ProgramListing.of(
                cluster, JobTree.CLOSED.with("j-1", true), new ProcessFilter(""), BY_NODE, listing.rows(), false);

        assertEquals(
                List.of("j-1", first.key(), second.key()),
                listing.rows().list().stream().map(ProgramEntry::rowKey).toList());
        assertEquals("2 programs, 1 job", listing.summary());
    }
}
