package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_LINGER;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A connection that delivers its unread bytes, and then ECONNRESET. A plain end of file would look like a success.
 *
 * @param peer the peer outside the job whose connection is reset; empty if the connection had failed before
 */
@Numbered(17)
public record BrokenConnection(
        @Numbered(1) SocketEnd end, @Numbered(2) String peer) implements Holding {

    /** Reads a connection whose error the job has not seen yet. */
    static BrokenConnection readFailed(Description socket, HoldingReader job) throws Unmovable {
        return new BrokenConnection(SocketEnd.readAlone(socket, job), "");
    }

    /** Reads a live connection, if the rules allow its reset. {@code refusal} describes the connection. */
    static BrokenConnection readLive(Description socket, OutsidePeer peer, Unmovable refusal, HoldingReader job)
            throws Unmovable {
        int pid = socket.first().pid();
        if (CallerStreams.mayBeStream(socket) || HoldingReader.reachesOwnProcesses(pid)) {
            throw refusal;
        }
        ResetRules rules = job.scope().resets();
        try {
            if (!rules.allows(
                    peer,
                    Stream.concat(
                                    ProcFs.withAncestors(pid).stream().filter(job.pidsInJob()::containsKey),
                                    Stream.of(job.scope().firstPid()))
                            .toList())) {
                throw refusal.withRemedy("if the program reconnects, allow a reset with " + ResetRules.VARIABLE + "="
                        + peer.word() + ", network.reset or --reset-connections");
            }
        } catch (IllegalArgumentException invalid) {
            throw refusal.withRemedy("the job's " + ResetRules.VARIABLE + " is invalid: use " + PeerList.FORM);
        }
        OutsideConnection connection = new OutsideConnection(socket.holders(), socket.link(), peer);
        job.outsideConnections().add(connection);
        boolean isInUse = job.scope().isFrozen() && !connection.isQuiet();
        if (isInUse && rules.occasion().needsQuiet()) {
            throw new Unmovable(Obstacle.BUSY, "is exchanging data with " + peer.word());
        }
        job.findings()
                .warn(
                        Obstacle.RESET,
                        pid,
                        "its connection to " + peer.word() + " is reset"
                                + (job.scope().staysOnNode()
                                        ? " at a restart"
                                        : isInUse ? " while it is in use; check the job's results" : ""));
        return new BrokenConnection(SocketEnd.readAlone(socket, job), peer.word());
    }

    /** The far end closes with the builder. A Unix socket reports a reset if its peer has left bytes unread. */
    @Override
    public int create(int flags, HoldingBuilder job) {
        int near = end.create(flags, job);
        int far = Objects.requireNonNull(job.channels().get(end.key())).far();
        if (end.kind().domain() == AF_UNIX) {
            RUNTIME.require("resetting a connection", Nr.WRITE, near, struct(1), 1);
        } else {
            RUNTIME.require(
                    "resetting a connection", Nr.SETSOCKOPT, far, SOL_SOCKET, SO_LINGER, ints(1, 0), 2 * Integer.BYTES);
        }
        return near;
    }
}
