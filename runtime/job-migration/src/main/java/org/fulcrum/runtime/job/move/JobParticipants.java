package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUTS;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.mailbox.JobMailboxes;

/** The participants of one move. Each phase calls them in the same order, and ends at the first failure. */
record JobParticipants(List<JobParticipant> all) {
    interface Phase {
        void run(JobParticipant participant) throws IOException;
    }

    static JobParticipants of(JobContext context, MoveRecord move) {
        BatchSystem batchSystem = context.home().batchSystemOf(move.job());
        return new JobParticipants(List.of(
                batchSystem.participant(),
                new MailboxSteps(context.mailboxesOf(move), move.peer()),
                new NetworkSteps(context, move, batchSystem),
                new ContainerSteps(),
                new JobProtection(context, move),
                context.resetsOf(move)));
    }

    void run(Phase phase) throws IOException {
        for (JobParticipant participant : all) {
            phase.run(participant);
        }
    }

    /** Prepares the agent from which a new copy descends. The record of the move must exist. */
    void prepareAncestor(Agent root) throws IOException {
        run(JobParticipant::requireReady);
        run(each -> each.beforeBuild(root));
    }

    private record MailboxSteps(JobMailboxes mailboxes, String peer) implements JobParticipant {
        @Override
        public void afterKept(List<ProcessId> processes) {
            mailboxes.unseal(processes);
        }

        @Override
        public void afterArrival(List<ProcessId> processes) throws IOException {
            mailboxes.show(processes);
        }

        @Override
        public void beforeDrop(List<ProcessId> processes) {
            mailboxes.forward(processes, peer);
        }
    }

    /** The FUSE servers are no part of a frozen copy, and would outlive it at the job's first home. */
    private record ContainerSteps() implements JobParticipant {
        @Override
        public void beforeDrop(List<ProcessId> processes) {
            ApptainerProcesses.serversOf(processes).forEach(server -> server.signal(SIGKILL));
        }
    }

    private record NetworkSteps(JobContext context, MoveRecord move, BatchSystem batchSystem)
            implements JobParticipant {
        @Override
        public void requireReady() throws IOException {
            if (move.job().hasPeers()) {
                context.parts().get().requireOpenPort();
            }
        }

        @Override
        public void beforeBuild(Agent ancestor) throws IOException {
            if (move.job().isPart()) {
                PartNetwork network = context.networks().create(move.job(), move.user(), move.moveId(), batchSystem);
                ancestor.enter(network.namespace().caretaker().pid(), CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWNS);
            }
        }

        @Override
        public void restoreRoutes(List<PartRoute> routes) {
            context.networks().ofMove(move.moveId()).ifPresent(network -> network.remember(routes));
        }

        @Override
        public void afterKept(List<ProcessId> processes) throws IOException {
            open(context.networkOf(move.job()), processes);
        }

        @Override
        public void afterArrival(List<ProcessId> processes) throws IOException {
            Optional<PartNetwork> network = context.networks().ofMove(move.moveId());
            network.ifPresent(created -> created.begin(move.job()));
            open(network, processes);
        }

        private void open(Optional<PartNetwork> network, List<ProcessId> processes) throws IOException {
            if (network.isPresent()) {
                network.get().open();
                context.parts().get().connect(network.get());
                network.get().wake(processes.stream().map(ProcessId::pid).toList());
            }
        }

        @Override
        public void afterDeparture() {
            context.networkOf(move.job()).ifPresent(context.networks()::remove);
        }

        @Override
        public void afterDiscard() {
            context.networks().ofMove(move.moveId()).ifPresent(context.networks()::remove);
        }
    }
}
