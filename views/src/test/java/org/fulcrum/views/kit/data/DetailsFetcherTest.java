package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.ScriptedOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DetailsFetcherTest {
    private final ScriptedOperator operator = new ScriptedOperator();
    private final DetailsFetcher fetcher = new DetailsFetcher(operator);

    private ClusterDetails update(long millis, ProcessSnapshot... processes) {
        ClusterSnapshot s = new ClusterBuilder()
                .nodes(Samples.node("n1"))
                .processes(processes)
                .build();
        return fetcher.update(new ClusterSnapshot(
                s.takenAt().plusMillis(millis),
                s.self(),
                s.nodes(),
                s.processes(),
                List.of(),
                List.of(),
                s.policy(),
                s.sites(),
                List.of()));
    }

    @Test
    void nodeIsAskedAgainSoonOnlyIfItsProcessesHaveChanged() {
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        update(0, first);
        operator.jobs.answer("list n1", new HomeJobs(List.of(), Map.of(), Optional.empty()));
        update(1_000, first);
        assertEquals(1, operator.jobs.requests.size());

        update(1_200, first, Samples.process("n1", 8, "n1"));
        assertEquals(2, operator.jobs.requests.size());
    }

    @ParameterizedTest
    @CsvSource({"true, slurm n1", "false, slurm n2"})
    void onlyTheFirstNodeThatCanAnswerIsAskedAboutSlurm(boolean firstAnswers, String expected) {
        ClusterSnapshot snapshot = new ClusterBuilder()
                .nodes(Samples.node("n1"), Samples.node("n2"))
                .build();
        HomeJobs ofSlurm =
                new HomeJobs(List.of(), Map.of(), Optional.empty(), new HomeJobs.Traits(true, false, false, false));
        fetcher.update(snapshot);
        operator.jobs.answer("list n2", ofSlurm);
        fetcher.update(snapshot);
        operator.jobs.answer("list n1", firstAnswers ? ofSlurm : new OperatorException("timeout", "no answer"));
        fetcher.update(snapshot);

        assertEquals(
                List.of(expected),
                operator.jobs.requests.stream()
                        .filter(request -> request.startsWith("slurm"))
                        .toList());
    }

    private static boolean hasAnswer(ClusterDetails details) {
        return Objects.requireNonNull(details.jobs().get("n1")).switchOff().isPresent();
    }

    @Test
    void yesIsWithdrawnAtOnceWhenAProgramStarts() {
        update(0);
        operator.jobs.answer("list n1", ScriptedJobs.neededBy(0));

        assertTrue(hasAnswer(update(100)));
        assertFalse(hasAnswer(update(200, Samples.process("n1", 7, "n1"))));
    }

    @Test
    void yesIsWithdrawnWhenTheNextQuestionFails() {
        update(0);
        operator.jobs.answer("list n1", ScriptedJobs.neededBy(0));
        assertTrue(hasAnswer(update(20_000)));

        operator.jobs.answer("list n1", new OperatorException("timeout", "no answer"));

        assertFalse(hasAnswer(update(20_100)));
    }

    @Test
    void largeClusterHasFewOpenQuestions() {
        fetcher.update(new ClusterBuilder()
                .nodes(IntStream.range(0, 500)
                        .mapToObj(i -> Samples.node("n" + i))
                        .toArray(NodeSnapshot[]::new))
                .build());

        assertTrue(operator.jobs.requests.size() <= 32, () -> operator.jobs.requests.size() + " questions");
    }

    @Test
    void jobKeepsItsNameWhileNoNodeListsIt() {
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        update(0, first);
        operator.jobs.answer(
                "list n1", new HomeJobs(List.of(ScriptedJobs.job("j-a", first)), Map.of(), Optional.empty()));
        update(20_000);
        operator.jobs.answer("list n1", new HomeJobs(List.of(), Map.of(), Optional.empty()));

        JobIndex jobs = new SnapshotIndex(Samples.cluster(), update(20_100)).jobs();

        assertEquals("job pool (ada): waits for job j-b", jobs.withNames("job j-a: waits for job j-b"));
    }
}
