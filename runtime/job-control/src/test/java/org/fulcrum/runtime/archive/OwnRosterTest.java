package org.fulcrum.runtime.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.PartSamples;
import org.junit.jupiter.api.Test;

class OwnRosterTest {
    private static final Job RENDER = new Job("j-a", "render", "sh", 5, "ann", 0, 0, 7, 1, 0, "12");
    private static final List<String> ARCHIVISTS = List.of("n1", "n2");

    private final List<Job> jobs = new ArrayList<>();
    private final Set<Integer> members = new HashSet<>(Set.of(7));
    private long nowMillis;
    private final OwnRoster own = new OwnRoster("n1", () -> nowMillis);

    OwnRosterTest() {
        own.use(new JobSource() {
            @Override
            public List<Job> running() {
                return List.copyOf(jobs);
            }

            @Override
            public Map<String, Set<Integer>> members(List<Job> some) {
                return Map.of(RENDER.id(), Set.copyOf(members));
            }
        });
        report();
    }

    private void report() {
        own.reportChanged(Reports.node("n1")
                .incarnation(1)
                .homes(members.stream()
                        .map(pid -> Reports.home("n1", pid).uid(5).build())
                        .toList())
                .build());
    }

    private Optional<Set<Integer>> sentPids() {
        return own.due(ARCHIVISTS, 4)
                .map(roster -> roster.jobs().stream()
                        .flatMap(entry -> entry.pids().stream())
                        .collect(Collectors.toSet()));
    }

    @Test
    void pastHasThePartOfAJobAndReadsEarlierRosters() {
        Job part = PartSamples.FIRST.newPart(1).withPids(7, 1, 0);
        jobs.add(part);
        Roster sent = own.due(ARCHIVISTS, 4).orElseThrow();
        String json = new Gson().toJson(sent);

        assertEquals(
                Optional.of(
                        new JobSnapshot.Parts(PartSamples.FIRST.id(), List.of(new JobSnapshot.Part("n2", part.id())))),
                partsIn(json));
        assertEquals(Optional.empty(), partsIn(json.replace(",\"part\":\"n2\"", "")));
    }

    private static Optional<JobSnapshot.Parts> partsIn(String roster) {
        return new Gson().fromJson(roster, Roster.class).jobs().getFirst().parts();
    }

    @Test
    void nodeWithoutJobsSendsNothing() {
        assertEquals(Optional.empty(), sentPids());
        nowMillis += 3_600_000;
        assertEquals(Optional.empty(), sentPids());
    }

    @Test
    void jobsAreSentAtOnceAndNewProcessesLater() {
        jobs.add(RENDER);
        assertEquals(Optional.of(Set.of(7)), sentPids());

        members.add(8);
        report();
        assertEquals(Optional.empty(), sentPids());
        nowMillis += 10_000;
        assertEquals(Optional.of(Set.of(7, 8)), sentPids());
    }

    @Test
    void endedJobStaysWhileTheReportListsItsLostProcess() {
        jobs.add(RENDER);
        assertEquals(Optional.of(Set.of(7)), sentPids());

        jobs.clear();
        assertEquals(Optional.empty(), sentPids());
        assertEquals(JobLabel.of(RENDER), own.jobOf(7, 5));

        members.clear();
        report();
        nowMillis += 10_000;
        assertEquals(Optional.of(Set.of()), sentPids());
    }

    @Test
    void newArchivistGetsTheRoster() {
        jobs.add(RENDER);
        assertTrue(sentPids().isPresent());

        assertTrue(own.due(List.of("n1", "n3"), 4).isPresent());
    }
}
