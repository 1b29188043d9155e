package org.fulcrum.runtime.cluster.codec;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.Checkup;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.LocalUser;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.security.Identity;

/** One sample of each kind of message. Each field has a different value than the fields next to it. */
public final class Samples {
    private static final MoveCost COST = new MoveCost("n1", "n2", 123_456_789L, 40.5, 12.25);
    private static final Reason BLOCKER = Reason.blocker("no-memory", "node n2 has 3 MB, 10 MB are needed");
    private static final ProcessKey KEY = new ProcessKey("n1", 4711);

    private Samples() {}

    public static Map<String, ControlMessage> all() {
        Map<String, ControlMessage> all = new LinkedHashMap<>();
        all.put("NodeReport", report());
        all.put("Farewell", new ControlMessage.Farewell("n1", 1_700_000_000_000L));
        all.put("AutomationNews", new ControlMessage.AutomationNews("n1", 46, "partial"));
        all.put("ArchiveNews", new ControlMessage.ArchiveNews("H4sI"));
        all.put(
                "ArchiveQuestion",
                new ControlMessage.ArchiveQuestion(47, ArchiveRequests.Part.NODE_SAMPLES, 5, "n2", 6, 7));
        all.put("DismissQuestion", ofRelease04(48, new NodeRequest.DismissLoss("n2")));
        all.put("ArchiveAnswer", new ControlMessage.ArchiveAnswer(49, 8, "H4sI"));
        all.put("ReportWish", new ControlMessage.ReportRequest());
        all.put(
                "ExplainQuestion",
                ofRelease04(7, new ProcessRequest.ExplainProcess(4711, Optional.of(new Destination.Best()))));
        all.put(
                "MoveQuestion",
                ofRelease04(
                        8,
                        new ProcessRequest.MigrateProcess(
                                4711, new Destination.Node("n2"), MoveOrder.PLAIN.withCpuMismatchAllowed())));

        all.put("ReserveQuestion with offer", new ControlMessage.ReserveQuestion(9, request(3), offer()));
        all.put(
                "ReserveQuestion with cause",
                new ControlMessage.ReserveQuestion(9, request(3, MoveCause.LOAD), offer()));
        all.put(
                "MoveQuestion with cause",
                ofRelease04(
                        8,
                        new ProcessRequest.MigrateProcess(
                                4711, new Destination.Node("n2"), MoveOrder.automatic(motive(MoveCause.LOAD)))));
        all.put("Explained", new ControlMessage.ResultAnswer(10, Verdict.of(List.of(BLOCKER), 5, 6.5)));
        all.put(
                "MailQuestion",
                new ControlMessage.MailQuestion(
                        30,
                        new MailboxQuery(
                                new Address("n2", 12, 7),
                                new Address("n1", 4711, 99),
                                "a",
                                1000,
                                Identity.node("b", "n3"))));
        all.put(
                "MailPlaced",
                new ControlMessage.MailAnswer(
                        31, new MailboxLocation(MailboxLocation.Code.HERE, "", "10.0.0.2", 7801, "00112233")));
        all.put(
                "FilesQuestion",
                new ControlMessage.FilesQuestion(
                        32, new SiteUser("a", 1000, 100), List.of(new FileIdentity("/a", 3, "1:2", "ab"))));
        all.put("FilesAnswer", new ControlMessage.FilesAnswer(33, List.of(FileIdentity.Match.values())));
        all.put(
                "JobQuestion",
                new ControlMessage.JobQuestion(
                        34, new JobOwner(1000, 100, 5, Collections.nCopies(32, -1L), List.of(7))));
        all.put("JobAnswer", new ControlMessage.JobAnswer(35, new JobTicket("10.0.0.2", 7801, "00")));
        all.put("PolicyQuestion", ofRelease04(36, new PolicyRequest.ChangePolicy(Map.of("automation", "manual"))));
        all.put("SiteQuestion", ofRelease04(37, new PolicyRequest.OrderSite("b", SiteOrder.ATTACH)));
        all.put("ForbidQuestion", ofRelease04(38, new PolicyRequest.Forbid("ann", true)));
        all.put(
                "PolicyAnswer",
                new ControlMessage.PolicyAnswer(39, new ControlMessage.VersionedPolicy(3, "n2", "ann@n2", 5, "")));
        all.put("ForbidPlanQuestion", ofRelease04(50, new NodeRequest.PlanForbid("n3")));
        all.put("ForbidPlanAnswer", new ControlMessage.ResultAnswer(51, List.of(KEY)));
        all.put("ListsQuestion", new ControlMessage.ListsQuestion(52));
        all.put("ListsAnswer", new ControlMessage.ListsAnswer(53, report()));
        all.put(
                "JobControlQuestion",
                ofRelease04(
                        54,
                        new PartStep<>(
                                "j-a",
                                7,
                                new JobAction.Migrate(
                                        new Destination.Node("n2"), new JobOptions(true, false, false, false, 9)))));
        all.put("JobControlAnswer", new ControlMessage.JsonAnswer(55, "[]"));
        all.put("KeysQuestion", ofRelease04(40, new NodeRequest.ShowKeys()));
        all.put("KeysAnswer", new ControlMessage.ResultAnswer(41, "00ff"));
        all.put("CheckupQuestion", new ControlMessage.CheckupQuestion(44, 7800, 40000));
        all.put(
                "CheckupAnswer",
                new ControlMessage.CheckupAnswer(
                        45, new Checkup(1, "ff", 7800, "::1", List.of(40000), List.of(new LocalUser("ann", 1000)), 2)));
        all.put("CommandsQuestion", new ControlMessage.CommandsQuestion(42));
        all.put(
                "CommandsAnswer",
                new ControlMessage.CommandsAnswer(43, List.of(new ProcessCommand(4711, 1000, "sleep 5"))));
        all.put("Accepted", new ControlMessage.MoveAccepted(11));
        all.put("MoveEnded moved", new ControlMessage.ResultAnswer(12, new MoveResult.Moved(COST)));
        all.put(
                "MoveEnded with warnings",
                new ControlMessage.ResultAnswer(12, new MoveResult.Moved(COST, List.of(Reason.warning("job-x", "y")))));
        all.put("MoveEnded refused", new ControlMessage.ResultAnswer(13, new MoveResult.Refused(List.of(BLOCKER))));
        all.put("MoveEnded rolled back", new ControlMessage.ResultAnswer(14, new MoveResult.RolledBack(BLOCKER)));
        all.put("MoveEnded lost", new ControlMessage.ResultAnswer(15, new MoveResult.Lost(BLOCKER)));
        all.put("MoveEnded ended", new ControlMessage.ResultAnswer(16, new MoveResult.Ended()));

        all.put("Reserved with offer", new ControlMessage.ReserveAnswer(17, reply(), offer()));
        all.put("Failed", new ControlMessage.ErrorAnswer(18, "not-yours", "process n1:4711 belongs to user 0"));
        all.put(
                "StandingQuestion",
                ofRelease04(19, new NodeRequest.ChangeAvailability(NodeAvailability.Order.DRAIN, "new memory")));
        all.put(
                "PolicyNews",
                new ControlMessage.VersionedPolicy(3, "n2", "root@n2", 1_700_000_000_123L, "automation manual\n"));
        all.put("PlanQuestion", ofRelease04(20, new NodeRequest.PlanDrain()));
        all.put("Stands", new ControlMessage.ResultAnswer(21, availability()));
        all.put(
                "TermsQuestion",
                ofRelease04(
                        23,
                        new ProcessRequest.ChangeTerms(
                                4711,
                                new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.OVERDUE), Optional.of(true)))));
        all.put("Termed", new ControlMessage.ResultAnswer(24, new ProcessTerms(ProcessTerms.Kind.URGENT, true)));
        all.put("Planned", new ControlMessage.ResultAnswer(22, plan()));
        NodeReport withRounds = report().withActivities(move -> move.with(new Activity.Copy(2, 350, 25)));
        all.put("NodeReport with rounds", withRounds);
        all.put("ListsAnswer with rounds", new ControlMessage.ListsAnswer(53, withRounds));
        NodeReport withJobs = withRounds.withActivities(move -> move.ofJob(Optional.of("j-a")));
        all.put("NodeReport with jobs", withJobs);
        all.put("ListsAnswer with jobs", new ControlMessage.ListsAnswer(53, withJobs));
        all.put(
                "MoveQuestion with timing",
                ofRelease04(
                        8,
                        new ProcessRequest.MigrateProcess(
                                4711,
                                new Destination.Node("n2"),
                                MoveOrder.PLAIN.withTiming(new MoveTiming(200, 9_000)))));
        all.put(
                "Explained with total time",
                new ControlMessage.ResultAnswer(
                        10, Verdict.of(List.of(), 5, 6.5).withTotalMillis(70.5)));
        all.put("CancelQuestion", ofRelease04(56, new ProcessRequest.CancelMove(4711)));
        all.put("CancelAnswer", new ControlMessage.ResultAnswer(57, "n2"));
        all.put("AccessQuestion", ofRelease04(58, new NodeRequest.ShowAccess()));
        all.put("AccessAnswer", new ControlMessage.ResultAnswer(59, new Access("al", "admin")));
        all.put("PartnersQuestion", ofRelease04(60, new NodeRequest.ListPartners(true)));
        all.put(
                "PartnersAnswer",
                new ControlMessage.ResultAnswer(61, List.of(new NodePartners("n1", "a", List.of("b"), true, false))));
        all.put("RequestQuestion", new ControlMessage.RequestQuestion(62, new ProcessRequest.CancelMove(4711), false));
        return all;
    }

    private static ControlMessage ofRelease04(long id, NodeRequest<?> request) {
        return new ControlMessage.RequestQuestion(id, request, true);
    }

    /** Returns the request whose result is a sample of {@link #all}. */
    static NodeRequest<?> requestFor(String sample) {
        return switch (sample.split(" ")[0]) {
            case "Explained" -> new ProcessRequest.ExplainProcess(1, Optional.empty());
            case "MoveEnded" -> PartStep.ofStored("j-a", new JobAction.Checkpoint());
            case "Stands" -> new JobRequest.Drain(DrainOptions.CLOSE, "");
            case "Termed" -> new ProcessRequest.ChangeTerms(1, ProcessTerms.Change.NONE);
            case "Planned" -> new NodeRequest.PlanDrain();
            case "ForbidPlanAnswer" -> new NodeRequest.PlanForbid("n3");
            case "KeysAnswer" -> new NodeRequest.ShowKeys();
            case "CancelAnswer" -> new ProcessRequest.CancelMove(1);
            case "AccessAnswer" -> new NodeRequest.ShowAccess();
            case "PartnersAnswer" -> new NodeRequest.ListPartners(true);
            default -> throw new IllegalArgumentException(sample);
        };
    }

    private static NodeAvailability availability() {
        return new NodeAvailability(
                NodeAvailability.State.DRAINING,
                "new memory",
                "root@n2",
                Instant.ofEpochMilli(1_700_000_000_123L),
                2,
                List.of("n1:7: it is stopped by a signal"));
    }

    private static DrainPlan plan() {
        return new DrainPlan(
                "n2",
                List.of(new DrainPlan.Departure(KEY, "xz -T2", "n3", 65_536)),
                List.of(new DrainPlan.BlockedProgram(new ProcessKey("n3", 99), "gdb", "it is traced")),
                4,
                0.75);
    }

    /** Returns a request of the move with this number; 0 reserves nothing. */
    public static Reservation.Request request(long moveId) {
        return request(moveId, MoveCause.OTHER);
    }

    private static Reservation.Request request(long moveId, MoveCause cause) {
        return new Reservation.Request(
                KEY,
                moveId,
                10_000_000,
                1000,
                new Reservation.Cpu(List.of("avx2", "sse4_2"), List.of("fma"), true),
                Optional.of(motive(cause)),
                "a");
    }

    private static ProtocolOffer offer() {
        return new ProtocolOffer(new NodeRelease(1, 2, 3, 4), List.of("a", "b"), List.of("a"));
    }

    private static Reservation.Reply reply() {
        return new Reservation.Reply(
                List.of(Reason.note("slow", "größer")), "10.0.0.2", 7801, "00112233445566778899aabbccddeeff");
    }

    private static NodeReport report() {
        HomeReport home = new HomeReport(
                4711,
                1000,
                "ada",
                "xz -T2",
                "n2",
                Residency.AWAY,
                3,
                2,
                199.5,
                2.5,
                12.75,
                65_536,
                60_001,
                3,
                88,
                1,
                Optional.of("io_uring_setup"),
                Optional.of(COST),
                new ProcessTerms(ProcessTerms.Kind.OVERDUE, false));
        Activity activity = new Activity(
                5,
                KEY,
                "n1",
                "n2",
                MovePhase.STREAM,
                10,
                20,
                30,
                Optional.of(new MoveResult.RolledBack(BLOCKER)),
                "leaves a crowded node");
        return new NodeReport(
                "n1",
                1_700_000_000_000L,
                42,
                false,
                "10.0.0.1:7801",
                new NodeReading(1.5, 2_100, 0.875, 0.75, 2.25, 1L << 33, 1L << 32, 1.5, -1, 0.25, 0.125),
                List.of(home),
                List.of(new GuestReport(
                        new ProcessKey("n3", 99),
                        1,
                        50.5,
                        0.75,
                        1.5,
                        4096,
                        7_001,
                        new CallTraffic(1_500.5, 65_000.25, 0.125))),
                List.of(activity),
                6,
                CpuFeatures.of(List.of("cx16", "avx2", "prefetchi")),
                7,
                availability(),
                List.of(new Recommendation(
                        KEY, "n1", "n2", "goes to a faster node", 12.5, 4_096, List.of("speed 1 here, 2 there"))),
                "a",
                List.of(),
                0.5);
    }

    private static MoveOrder.Motive motive(MoveCause cause) {
        return new MoveOrder.Motive(cause, "leaves a crowded node", 0.75, 1.5);
    }
}
