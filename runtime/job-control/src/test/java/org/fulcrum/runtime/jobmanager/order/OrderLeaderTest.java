package org.fulcrum.runtime.jobmanager.order;

import static org.fulcrum.runtime.jobmanager.survey.PartSamples.row;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.RoleResolver;
import org.fulcrum.runtime.slurm.node.AwayUsage;
import org.fulcrum.runtime.wire.FlatJobOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Tests the orders for a job with three parts, in a site without a storing node. */
@Timeout(20)
class OrderLeaderTest {
    private static final JobRow FIRST = row(0, JobRow.RUNNING, "n1", 1);
    private static final JobOrder<Integer> KILL = new JobOrder<>(FIRST.key(), true, new JobAction.Signal(9));
    private static final JobOrder<MoveResult> HIBERNATE =
            new JobOrder<>(FIRST.key(), true, new JobAction.Hibernate(JobOptions.NONE));

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<JobRow> further =
            new ArrayList<>(List.of(row(1, JobRow.RUNNING, "n2", 1), row(2, JobRow.RUNNING, "n3", 1)));

    private Caller caller = new Caller("ann", Role.OWNER, "n1", 1);
    private List<String> cancellations = List.of();

    /** The node n3 refuses to store a part. A part on n9 has just ended, and one on n8 has left for n4. */
    private final JobAccess site = new JobAccess() {
        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public List<JobRow> allParts(String wholeId) {
            return further;
        }

        @Override
        public String cancelMove(JobKey job) throws OperatorException {
            String answer = cancellations.get(List.of("n1", "n2", "n3").indexOf(job.home()));
            if (!answer.matches("n[0-9]")) {
                throw new OperatorException(answer, "refused");
            }
            return answer;
        }

        @Override
        public JobRow knownJob(JobKey job) throws OperatorException {
            if (job.home().equals("n8")) {
                throw new OperatorException("no-answer", "n8 is off");
            }
            if (job.home().equals("n9")) {
                return knownJob(job.id());
            }
            return job.equals(FIRST.key()) ? FIRST : further.getFirst();
        }

        @Override
        public JobRow knownJob(String id) {
            requests.add("find " + id);
            return further.getLast().home().equals("n8")
                    ? row(2, JobRow.RUNNING, "n4", 2)
                    : row(2, JobRow.ENDED, "n9", 1);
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
        public <R> CompletableFuture<R> send(String node, NodeRequest<R> request) {
            JobAction<?> action = ((PartStep<R>) request).action();
            requests.add(action.getClass().getSimpleName() + " " + node);
            return Answers.onNewThread(() -> request.cast(resultOf(node, action)));
        }

        private static Object resultOf(String node, JobAction<?> action) throws OperatorException {
            if (node.equals("n8") || node.equals("n9")) {
                throw new OperatorException(Jobs.BUSY_CODE, "has just moved or ended");
            }
            int size = node.equals("n2") ? 2 : 1;
            return switch (action) {
                case JobAction.Cancel _ -> throw new OperatorException("not-moving", "has no handover");
                case JobAction.Explain _ ->
                    new Verdict(true, List.of(Reason.note("size", "has memory")), 100, 10 * size, 500 * size);
                case JobAction.Signal _ -> size;
                default ->
                    node.equals("n3") || node.equals("n4") && action instanceof JobAction.Resume
                            ? new MoveResult.Refused(List.of(Reason.blocker("job-socket", "has a socket")))
                            : new MoveResult.Moved(new MoveCost(node, Job.STORAGE, 1, 1, 1));
            };
        }
    };

    /** Each order passes through its wire format first. */
    private <R> R lead(JobOrder<R> order) throws OperatorException {
        assertEquals(
                order, FlatJobOrder.decode(FlatJobOrder.of(order).orElseThrow().encode()));
        return new OrderLeader(site, parts -> parts.send(site::send)).carryOut(order);
    }

    private static String codeOf(Executable order) {
        return assertThrows(OperatorException.class, order).code();
    }

    @Test
    void resumeChecksTheJobBeforeItNeedsAStoringNode() {
        Executable resume = () ->
                lead(new JobOrder<>(FIRST.key(), true, new JobAction.Resume(new Destination.Best(), JobOptions.NONE)));
        assertEquals("not-stored", codeOf(resume));
        further.set(0, row(1, JobRow.STORED, "", 2));
        assertEquals("no-node", codeOf(resume));
    }

    @Test
    void verdictHasTheLongestPauseAndTheLongestTotalTime() throws OperatorException {
        Verdict verdict = lead(new JobOrder<>(
                FIRST.key(), true, new JobAction.Explain(Optional.of(new Destination.Best()), JobOptions.NONE)));
        assertEquals(300, verdict.estimatedBytes());
        assertEquals(20, verdict.estimatedPauseMillis());
        assertEquals(1000, verdict.estimatedTotalMillis());
        assertEquals("part n2: has memory", verdict.reasons().get(1).text());
    }

    @Test
    void signalNeedsNoSecondSearchAndReachesTheFirstPartFirst() throws OperatorException {
        assertEquals(4, lead(KILL));
        assertEquals("Signal n1", requests.getFirst());
        assertEquals(
                List.of("Signal n1", "Signal n2", "Signal n3"),
                requests.stream().sorted().toList());
    }

    @Test
    void signalToleratesAPartThatEndsWithTheFirstPart() throws OperatorException {
        further.set(1, row(2, JobRow.RUNNING, "n9", 1));
        assertEquals(3, lead(KILL));
    }

    @Test
    void signalFollowsAPartWhoseLastHomeIsOff() throws OperatorException {
        further.set(1, row(2, JobRow.RUNNING, "n8", 1));
        assertEquals(4, lead(KILL));
        assertTrue(requests.contains("Signal n4"), requests::toString);
    }

    @Test
    void storedPartsResumeAtTheirHomesIfOnePartStays() throws OperatorException {
        assertFalse(lead(HIBERNATE).succeeded());
        assertEquals(List.of("Hibernate n1", "Hibernate n2", "Hibernate n3", "Resume n1", "Resume n2"), requests);
    }

    @Test
    void failedHibernationNamesThePartThatHasNotResumed() {
        further.set(0, row(1, JobRow.RUNNING, "n4", 1));

        String message = String.valueOf(
                assertThrows(OperatorException.class, () -> lead(HIBERNATE)).getMessage());
        assertTrue(message.contains("its part " + further.getFirst().id() + " has not resumed"), message);
        assertTrue(message.endsWith("has a socket"), message);
    }

    @Test
    void partOnASilentNodeStopsAHibernationButNoSignal() {
        further.set(1, row(2, JobRow.UNREACHABLE, "n5", 2));
        assertEquals("unreachable", codeOf(() -> lead(HIBERNATE)));
        assertEquals("unreachable", codeOf(() -> lead(KILL)));
        assertEquals(List.of("Signal n1", "Signal n2"), requests);
    }

    /** Cancels the moves of all parts. A part's answer is its target, or else the code of its refusal. */
    private String cancel(String... answers) throws OperatorException {
        cancellations = List.of(answers);
        return lead(new JobOrder<>(FIRST.key(), true, new JobAction.Cancel()));
    }

    @Test
    void cancelReachesAllPartsAndToleratesPartsWithoutAMove() throws OperatorException {
        assertEquals("n5, n6", cancel("not-moving", "n5", "n6"));
        assertEquals(
                List.of("Cancel n1", "Cancel n2", "Cancel n3"),
                requests.stream().sorted().toList());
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

    @Test
    void missingFirstPartStopsAHibernationButNoSignal() {
        JobKey second = further.getFirst().key();

        assertEquals(
                "unreachable",
                codeOf(() -> lead(new JobOrder<>(second, true, new JobAction.Hibernate(JobOptions.NONE)))));
        assertEquals("unreachable", codeOf(() -> lead(new JobOrder<>(second, true, new JobAction.Signal(9)))));
        assertEquals(List.of("Signal n2", "Signal n3"), requests);
    }

    @Test
    void underSlurmOnlyTheFirstPartIsOrderedToHibernate() throws OperatorException {
        JsonObject json = JobJson.GSON.toJsonTree(FIRST).getAsJsonObject();
        json.add("slurm", JobJson.GSON.toJsonTree(new JobRow.Slurm("12", AwayUsage.NONE)));
        JobRow first = JobJson.GSON.fromJson(json, JobRow.class);

        assertEquals(List.of(first), FoundJob.withParts(first, site).partsToStore());
    }

    @Test
    void anotherUserBeginsNoTransfer() {
        caller = new Caller("bob", Role.OWNER, "n1", 2);

        assertEquals("not-yours", codeOf(() -> lead(HIBERNATE)));
        assertEquals(List.of(), requests);
    }

    @Test
    void nodeOfAPartAcceptsTheRoleInACertificate() {
        RoleResolver leader = new RoleResolver(Identity.node("a", "n1"), Map::of, _ -> Optional.empty());
        RoleResolver other = new RoleResolver(Identity.node("a", "n2"), Map::of, _ -> Optional.empty());
        Caller certified = new Caller("vera", Role.OPERATOR, "console", Caller.NO_UID);

        assertEquals(
                Role.OPERATOR,
                other.remoteCaller(leader.self(), leader.forwarded(certified)).role());
        assertEquals(caller, leader.forwarded(caller));
    }

    @Test
    void damagedOrderIsABadRequest() {
        for (String text :
                List.of("", "?", FlatJobOrder.of(KILL).orElseThrow().encode().substring(0, 24))) {
            assertEquals("bad-request", codeOf(() -> FlatJobOrder.decode(text)));
        }
    }
}
