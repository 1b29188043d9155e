package org.fulcrum.runtime.slurm;

import static org.fulcrum.runtime.abi.SocketFlags.TCP_LISTEN;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.job.BatchSystem.FrozenProcess;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.network.TcpTable;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds the moments from which an inner Slurm could not restart. Each RPC and each starting step has a credential and a
 * timeout. After a restart, the credential has expired, or munged rejects it as a replay.
 *
 * <p>Slurm connects before it creates the credential of an RPC, and the sender waits until the receiver has closed the
 * connection. So the part of the sender always shows an RPC, and each part can be checked alone.
 */
public final class InnerSlurmChecks {
    private static final Set<Integer> DAEMON_PORTS = Set.of(InnerSlurm.CONTROLLER_PORT, InnerSlurm.NODE_PORT);
    private static final int TIMEOUT_ARGUMENT = 3;

    private InnerSlurmChecks() {}

    /** Adds a passing blocker for each RPC, and for each step that is starting or ending. */
    public static void check(List<FrozenProcess> processes, List<TcpTable.Row> sockets, JobFindings findings) {
        if (sockets.stream().anyMatch(InnerSlurmChecks::isRpc)) {
            findings.block(Obstacle.BUSY, 0, "the Slurm of its job network is handling a request; try again");
        }
        processes.stream()
                .filter(InnerSlurmChecks::isBusy)
                .forEach(process ->
                        findings.block(Obstacle.BUSY, process.pid(), "a job step is starting or ending; try again"));
    }

    private static boolean isRpc(TcpTable.Row socket) {
        return (DAEMON_PORTS.contains(socket.port()) || DAEMON_PORTS.contains(socket.peerPort()))
                && socket.state() != TCP_LISTEN
                && (socket.hasDescriptor() || socket.isNotAccepted());
    }

    /** Some distributions add a suffix to the names of the daemons. The kernel cuts a name to 15 bytes. */
    private static boolean isBusy(FrozenProcess process) {
        String name = ProcFs.status(process.pid(), "Name").orElse("");
        if (name.startsWith("slurmctld")) {
            return process.hasConnection().getAsBoolean(); // a message to srun
        }
        if (name.startsWith("slurmstepd")) {
            // The main thread also reports the start and the end of the tasks to srun.
            return !isIn(process.mainThread(), Nr.WAIT4, Nr.WAITID, Nr.FUTEX);
        }
        return name.equals("sbcast")
                || name.equals("slurm-daemons.s")
                || InnerSlurm.isSrun(process.pid()) && !isIdleSrun(process);
    }

    /**
     * A pending srun polls for a message of the controller. The srun of a running step has a connection for the output,
     * and waits without a timeout; it waits with a timeout for the start of its tasks. Its child only reads a pipe.
     */
    private static boolean isIdleSrun(FrozenProcess srun) {
        Registers call = srun.mainThread();
        return isIn(call, Nr.POLL, Nr.PPOLL)
                || isIn(call, Nr.READ)
                        && ProcFs.parent(srun.pid()).filter(InnerSlurm::isSrun).isPresent()
                || isIn(call, Nr.FUTEX)
                        && call.argument(TIMEOUT_ARGUMENT) == 0
                        && srun.hasConnection().getAsBoolean();
    }

    private static boolean isIn(Registers thread, int... calls) {
        return IntStream.of(calls).anyMatch(call -> call == thread.origRax());
    }
}
