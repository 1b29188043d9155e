package org.fulcrum.runtime.node.requests;

import static org.fulcrum.runtime.node.jobs.PartSamples.row;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.part.PartOrders;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.node.jobs.JobJson;
import org.fulcrum.runtime.node.jobs.JobRow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Tests the orders of a command for a job with three parts, in a site without a storing node. */
@Timeout(20)
class FoundJobTest {
    private static final JobRow FIRST = row(0, JobRow.RUNNING, "n1", 1);

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<JobRow> further =
            new ArrayList<>(List.of(row(1, JobRow.RUNNING, "n2", 1), row(2, JobRow.RUNNING, "n3", 1)));

    /** The node n3 refuses to store a part. A part on n9 has just ended. */
    private final JobAccess site = new JobAccess() {
        @Override
        public JobRow knownJob(String id) {
            requests.add("find " + id);
            return row(2, JobRow.ENDED, "n9", 1);
        }

        @Override
        public List<JobRow> furtherParts(JobRow first) {
            return further;
        }

        @Override
        public String storingNode() throws OperatorException {
            throw new OperatorException("no-node", "no node of this site can store jobs");
        }

        @Override
        public JsonElement ask(String node, JobRequest request) throws OperatorException {
            requests.add(request.getClass().getSimpleName() + " " + node);
            if (node.equals("n9")) {
                throw new OperatorException(Jobs.BUSY_CODE, "has just moved or ended");
            }
            int size = node.equals("n2") ? 2 : 1;
            return request instanceof JobRequest.Explain
                    ? JobJson.GSON.toJsonTree(
                            new Verdict(true, List.of(Reason.note("size", "has memory")), 100, 10 * size, 500 * size))
                    : new JsonPrimitive(size);
        }

        @Override
        public CompletableFuture<MoveResult> order(String node, JobRequest order) {
            requests.add(order.getClass().getSimpleName() + " " + node);
            return CompletableFuture.completedFuture(
                    node.equals("n3")
                            ? new MoveResult.Refused(List.of(Reason.blocker("job-socket", "has a socket")))
                            : new MoveResult.Moved(new MoveCost(node, Job.STORAGE, 1, 1, 1)));
        }
    };

    private FoundJob job() {
        return FoundJob.withParts(FIRST, site);
    }

    private PartOrders orders() {
        return new CommandOrders(site, job(), new RequestFields(new JsonObject()));
    }

    private static String codeOf(Executable order) {
        return assertThrows(OperatorException.class, order).code();
    }

    @Test
    void resumeChecksTheJobBeforeItNeedsAStoringNode() {
        Executable resume = () -> LocalReplies.awaitEnd(job().resume(orders(), new Destination.Best(), false));
        assertEquals("not-stored", codeOf(resume));
        further.set(0, row(1, JobRow.STORED, "", 2));
        assertEquals("no-node", codeOf(resume));
    }

    @Test
    void verdictHasTheLongestPauseAndTheLongestTotalTime() throws OperatorException {
        Verdict verdict = job().explain(orders(), new Destination.Best()).join();
        assertEquals(300, verdict.estimatedBytes());
        assertEquals(20, verdict.estimatedPauseMillis());
        assertEquals(1000, verdict.estimatedTotalMillis());
        assertEquals("part n2: has memory", verdict.reasons().get(1).text());
    }

    @Test
    void signalNeedsNoSecondSearchAndReachesTheFirstPartFirst() {
        assertEquals(4, job().signal(orders(), 9).join());
        assertEquals("Kill n1", requests.getFirst());
        assertEquals(
                List.of("Kill n1", "Kill n2", "Kill n3"),
                requests.stream().sorted().toList());
    }

    @Test
    void signalToleratesAPartThatEndsWithTheFirstPart() {
        further.set(1, row(2, JobRow.RUNNING, "n9", 1));
        assertEquals(3, job().signal(orders(), 9).join());
    }

    @Test
    void storedPartsResumeAtTheirHomesIfOnePartStays() throws OperatorException {
        assertFalse(job().hibernate(orders(), false).orElseThrow().join().succeeded());
        assertEquals(List.of("Hibernate n1", "Hibernate n2", "Hibernate n3", "Resume n1", "Resume n2"), requests);
    }

    @Test
    void partOnASilentNodeStopsAHibernationButNoSignal() {
        further.set(1, row(2, JobRow.UNREACHABLE, "n5", 2));
        assertEquals("unreachable", codeOf(() -> job().hibernate(orders(), false)));
        assertEquals("unreachable", codeOf(() -> LocalReplies.awaitEnd(job().signal(orders(), 9))));
        assertEquals(List.of("Kill n1", "Kill n2"), requests);
    }

    /** Cancels the moves of all parts. A part's answer is its target, or else the code of its refusal. */
    private String cancel(String... answers) throws OperatorException {
        FoundJob job = job();
        return LocalReplies.awaitEnd(job.cancel(part -> {
            requests.add("Cancel " + part.home());
            String answer = answers[job.rows().indexOf(part)];
            return answer.matches("n[0-9]")
                    ? CompletableFuture.completedFuture(answer)
                    : CompletableFuture.failedFuture(new OperatorException(answer, "refused"));
        }));
    }

    @Test
    void cancelReachesAllPartsAndToleratesPartsWithoutAMove() throws OperatorException {
        assertEquals("n5, n6", cancel("not-moving", "n5", "n6"));
        assertEquals(List.of("Cancel n1", "Cancel n2", "Cancel n3"), requests);
        assertEquals("n5", cancel(Jobs.BUSY_CODE, "n5", "not-moving"));
        assertEquals("not-moving", codeOf(() -> cancel("not-moving", "not-moving", "not-moving")));
    }

    @Test
    void cancelFailsIfTheMoveOfOnePartMayContinue() {
        assertEquals("too-late", codeOf(() -> cancel("not-moving", "too-late", "not-moving")));
        assertEquals(
                "part n3: refused; only the moves of other parts are cancelled",
                assertThrows(OperatorException.class, () -> cancel("n4", "n5", "too-late"))
                        .getMessage());
        further.set(1, row(2, JobRow.UNREACHABLE, "n5", 2));
        assertEquals("unreachable", codeOf(() -> cancel("n4", "n5")));
    }
}
