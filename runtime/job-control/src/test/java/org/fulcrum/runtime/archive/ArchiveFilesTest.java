package org.fulcrum.runtime.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.Policies;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stored formats of the archive, their limits, and what readers may see of them. */
class ArchiveFilesTest {

    private static final Visibility ROOT = new Visibility(Caller.runtimeOf("n1"), true);
    private static final Caller BOB = new Caller("bob", Role.OWNER, "n1", 6);

    private static final JobLabel RENDER = new JobLabel("j-a", "12", "render", "sh secret", 5, "ann", 7, false);

    private final long now = System.currentTimeMillis();

    @TempDir
    private Path directory;

    private StoredEvent move(int number) {
        return StoredEvent.of(
                        "n1/1/" + number, now + number, ClusterEvent.Kind.MOVE, "n1", ClusterEvent.Result.DONE, "moved")
                .about(new StoredProgram("n1", 7, 5, "ann", "sh secret"), "n2")
                .orderedBy("ann@n1", false, "");
    }

    private long bytesOnDisk() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void eventsOfVersionOneAreReadAndATornLineIsSkipped() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("events")).resolve("1"), """
                fulcrum-events 1
                {"id":"n1/1/1","withdrawn":false,"timeMillis":1000,"offsetSeconds":3600,"kind":"MOVE","node":"n1",\
                "to":"n2","program":{"home":"n1","pid":7,"uid":5,"user":"ann","command":"sh x"},"askedBy":"n1",\
                "automatic":true,"reason":"why","result":"DONE","detail":"moved"}
                {"id":"lacks its fields"}
                {"id":"n1/1/2","withdrawn":fa""");
        EventLog log = new EventLog(directory);
        log.add(move(3), now);

        assertEquals(
                List.of("n1/1/1", "n1/1/3"),
                log.read(0, ROOT).stream().map(StoredEvent::id).toList());
        assertTrue(EventExport.csv(List.of(log.read(0, ROOT).getFirst().toEvent()))
                .endsWith("1970-01-01T01:00:01.000+01:00,move,n1,n2,n1:7,sh x,ann,n1,true,why,done,moved,,\r\n"));
        assertEquals(List.of(move(3)), log.read(2000, ROOT));
    }

    @Test
    void filesStayWithinTheirSizeAndAge() throws IOException {
        LineFiles files = new LineFiles(directory, "test 1", Duration.ofHours(1), 32_000);
        IntStream.range(0, 2000).forEach(i -> files.append("x".repeat(50) + i, now));

        assertEquals(28_500, (double) bytesOnDisk(), 3_600);
        assertEquals(
                "x".repeat(50) + 1999,
                files.newestLines(Long.MAX_VALUE).findFirst().orElseThrow());
        files.removeOld(now + Duration.ofHours(2).toMillis());
        assertEquals(0, bytesOnDisk());
    }

    @Test
    void logContinuesAfterTheDiskRefusedAnEvent() throws IOException {
        Path obstacle = Files.createFile(directory.resolve("events"));
        EventLog log = new EventLog(directory);
        log.add(move(1), now);
        Files.delete(obstacle);
        log.add(move(2), now);

        assertEquals(List.of(move(2)), log.read(0, ROOT));
    }

    @Test
    void otherUsersSeeNeitherArgumentsNorWhoAsked() {
        ClusterEvent seen =
                move(1).visibleTo(new Visibility(BOB, true)).orElseThrow().toEvent();

        assertEquals(List.of("sh", ""), List.of(seen.command(), seen.askedBy()));
        assertEquals(Optional.empty(), move(1).visibleTo(new Visibility(BOB, false)));
        assertEquals(
                Optional.of(move(1)), move(1).visibleTo(new Visibility(new Caller("ann", Role.OWNER, "n1", 5), false)));
    }

    @Test
    void mergeDropsCopiesAndKeepsTheNewestEvents() {
        List<StoredEvent> events = IntStream.range(0, 2 * (EventLog.MAX_EVENTS + 5))
                .mapToObj(i -> move(i / 2))
                .toList();
        EventList merged = EventLog.merge(events, List.of(), false);

        assertTrue(merged.truncated());
        assertEquals(EventLog.MAX_EVENTS, merged.events().size());
        assertEquals(move(5).toEvent(), merged.events().getFirst());
    }

    @Test
    void secondArchivistFillsTheGapsInSamples() {
        assertEquals(
                List.of("10000 a", "22000 b", "32000 b", "40000 a"),
                SampleLog.merge(
                        List.of(List.of("40000 a", "10000 a"), List.of("12000 b", "22000 b", "32000 b", "42000 b"))));
    }

    @Test
    void snapshotOfAThousandNodesIsStoredSeldomEnoughForSixHours() throws IOException {
        Random random = new Random(1);
        List<MemberTable.Row<NodeReport>> rows = IntStream.range(0, 1000)
                .mapToObj(i -> "n" + i)
                .map(name -> new MemberTable.Row<>(
                        name,
                        Reports.node(name)
                                .homes(IntStream.rangeClosed(1, 20)
                                        .mapToObj(pid -> Reports.home(name, pid)
                                                .uid(5)
                                                .command("sh secret")
                                                .demand(random.nextDouble())
                                                .cpuSeconds(random.nextDouble())
                                                .build())
                                        .toList())
                                .build(),
                        0))
                .toList();
        SnapshotLog log = new SnapshotLog(directory);
        log.add(StoredSnapshot.of(now, rows, report -> "full", List.of(), Policies.defaultPolicy(), List.of()));

        long snapshotsThatFit = 64L * 1024 * 1024 / bytesOnDisk();
        long shortestInterval = Archive.SNAPSHOT_AGE.toMillis() / snapshotsThatFit;
        assertFalse(log.isDue(now + shortestInterval));
        assertTrue(log.isDue(now + 2 * shortestInterval));
        assertEquals(Optional.empty(), log.packedAt(now - 1));
        assertEquals(Optional.empty(), log.packedAt(now + 3_600_000));
        StoredSnapshot stored = log.packedAt(now + shortestInterval)
                .flatMap(packed -> PackedJson.unpack(packed, StoredSnapshot.class))
                .orElseThrow();
        ClusterSnapshot seen = stored.visibleTo(new Visibility(BOB, true)).toSnapshot("n1", "a", ROOT);
        assertEquals(
                Collections.nCopies(20_000, "sh"),
                seen.processes().stream().map(ProcessSnapshot::command).toList());
    }

    @Test
    void onlyOwnerAndOperatorsSeeTheWarningsOfAMove() {
        StoredEvent event = move(1).ofJob(RENDER, List.of("/tmp/plan stays behind"));

        assertEquals(
                event.warnings(), event.visibleTo(ROOT).orElseThrow().toEvent().warnings());
        assertEquals(
                List.of(),
                event.visibleTo(new Visibility(BOB, true)).orElseThrow().warnings());
    }

    @Test
    void otherUsersSeeTheIdOfAJobButNeitherItsNameNorItsArguments() {
        StoredEvent event = move(1).ofJob(RENDER, List.of());

        assertEquals(
                Optional.of(new JobName("j-a", "slurm/12 render", "sh secret")),
                event.visibleTo(ROOT).orElseThrow().toEvent().jobName());
        assertEquals(
                Optional.of(new JobName("j-a", "slurm/12", "sh")),
                event.visibleTo(new Visibility(BOB, true))
                        .orElseThrow()
                        .toEvent()
                        .jobName());
        assertEquals(Optional.empty(), event.visibleTo(new Visibility(BOB, false)));
    }
}
