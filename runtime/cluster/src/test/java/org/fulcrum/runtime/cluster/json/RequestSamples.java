package org.fulcrum.runtime.cluster.json;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.api.request.Request;

/** One sample of each kind of request. No field has the value of the field next to it. */
public final class RequestSamples {
    private static final Destination N2 = new Destination.Node("n2");
    private static final JobKey JOB = new JobKey("j-a", "n1", 7);
    private static final RebootOrder REBOOT = new RebootOrder(List.of("n1", "n2"), 2, true, "kernel");
    private static final DrainOptions DRAIN = new DrainOptions(60, true, false, false, 9, true);
    private static final List<JobAction<?>> ACTIONS = List.of(
            new JobAction.Explain(Optional.of(new Destination.Storage()), new JobOptions(true, false, true, false, 0)),
            new JobAction.Migrate(N2, new JobOptions(false, true, false, false, 50)),
            new JobAction.Hibernate(new JobOptions(false, false, true, false, 0)),
            new JobAction.Checkpoint(),
            new JobAction.Resume(new Destination.Best(), JobOptions.NONE.withChangedFilesAccepted(true)),
            new JobAction.Signal(15),
            new JobAction.Cancel());

    private RequestSamples() {}

    /** Returns the requests that release 0.4 also has. */
    public static List<NodeRequest<?>> ofRelease04() {
        List<NodeRequest<?>> all = new ArrayList<>(List.of(
                new ProcessRequest.ExplainProcess(7, Optional.empty()),
                new ProcessRequest.MigrateProcess(
                        7,
                        new Destination.Home(),
                        MoveOrder.automatic(new MoveOrder.Motive(MoveCause.LOAD, "crowded", 0.75, 1.5))),
                new ProcessRequest.CancelMove(7),
                new ProcessRequest.ChangeTerms(
                        7, new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.URGENT), Optional.of(false))),
                new NodeRequest.ChangeAvailability(NodeAvailability.Order.CORDON, "fan"),
                new NodeRequest.PlanDrain(),
                new NodeRequest.ShowAccess(),
                new NodeRequest.ShowKeys(),
                new NodeRequest.PlanForbid("ann"),
                new NodeRequest.ListPartners(true),
                new NodeRequest.DismissLoss("n3"),
                new PolicyRequest.ChangePolicy(Map.of("automation", "manual")),
                new PolicyRequest.OrderSite("b", SiteOrder.DETACH),
                new PolicyRequest.Forbid("ann", true),
                new JobRequest.ListJobs("j-a"),
                new JobRequest.ListStored("j-a"),
                new JobRequest.Identify(7),
                new JobRequest.Overview(),
                new JobRequest.Readiness(List.of("/home", "/scratch")),
                new JobRequest.Resolve("j-a", true),
                new JobRequest.Drain(DRAIN, "fan"),
                new JobRequest.PlanJobDrain(DrainOptions.CLOSE, List.of("n1", "n2")),
                new JobRequest.DrainState(),
                new JobRequest.Unmanaged(),
                new JobRequest.Free("j-a"),
                new JobRequest.CheckStore(true),
                new JobRequest.SurveySlurm("n2"),
                new JobRequest.SlurmLimits("slurm/3", new JsonText("{}")),
                new JobRequest.Preempt("3"),
                new JobRequest.HandOver("j-a", new Destination.Storage(), "12", MoveCause.DRAIN, 9, true),
                new JobRequest.StoreParts("3", MoveCause.DRAIN, true),
                new RebootRequest.StartReboot(REBOOT),
                new RebootRequest.PreviewReboot(REBOOT),
                new RebootRequest.ShowReboot(true),
                new RebootRequest.CancelReboot(false),
                new RebootRequest.CopyPlan("H4sI"),
                new RebootRequest.ProbeNode(RebootRequest.Question.STORED_JOBS),
                new RebootRequest.RestartNode("boot-1"),
                new RebootRequest.CheckNode(),
                new RebootRequest.ReserveNode(),
                new RebootRequest.ReleaseRooms("n2"),
                PartStep.ofStored("j-a", new JobAction.Signal(9)),
                PartStep.ofStored("j-a", new JobAction.Cancel())));
        for (JobAction<?> action : ACTIONS) {
            all.add(new JobOrder<>(JOB, action instanceof JobAction.Signal, action));
            all.add(new PartStep<>("j-a", action instanceof JobAction.Resume ? 0 : 7, action));
        }
        return all;
    }

    /** Returns all samples. */
    public static List<Request<?>> all() {
        List<Request<?>> all = new ArrayList<>(ofRelease04());
        all.addAll(List.of(
                new NodeRequest.ReportRanks(
                        new MpiJobId("n1:7:9", 1000, 4),
                        List.of(new RankSample(
                                1,
                                "n1:8",
                                "n2",
                                new RankTimes(0.5, 0.25, 0.125, 0),
                                100,
                                List.of(new RankSample.Peer(3, 50, 4096)),
                                1,
                                2048,
                                3,
                                0.5,
                                "it is moving"))),
                new NodeRequest.ExplainMpiJobs(List.of(new ProcessKey("n1", 8)), "n2"),
                new NodeRequest.ExplainLoad(),
                new NodeRequest.ReadBalancing(),
                new JobRequest.ShowScheduleSettings(),
                new Query.Balancing(),
                new JobRequest.ListRooms(true),
                new JobRequest.MakeRoom("4711", true),
                new JobRequest.MoveForRoom("3", "n2", "makes room", true),
                PartStep.ofStored("j-a", new JobAction.Resubmit(240, true)),
                new PartStep<>("j-a", 7, new JobAction.Update(600, Optional.of(true))),
                new Query.Events(Instant.ofEpochSecond(5)),
                new Query.NodeSamples("n2"),
                new Query.ClusterSamples(),
                new Query.PastAt(Instant.ofEpochSecond(5)),
                new Query.AllPartners(),
                new Query.PlanSwitchOff(new JobRequest.PlanJobDrain(DRAIN, List.of())),
                new Query.ShowSwitchOff(),
                new Query.ProgressAfter(new RebootRequest.StartReboot(REBOOT))));
        return all;
    }
}
