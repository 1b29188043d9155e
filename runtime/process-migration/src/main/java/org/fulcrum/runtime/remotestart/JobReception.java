package org.fulcrum.runtime.remotestart;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.StreamServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts jobs on this node for callers on other nodes. */
public final class JobReception implements JobTickets {
    private static final Logger LOG = LoggerFactory.getLogger(JobReception.class);
    private static final long TOKEN_LIFE_MILLIS = 60_000;
    private static final int KEY_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final StreamServer server;
    private final String host;
    private final Path jobProgram;
    private final Path launcher;
    private final Path localSocket;
    private final JobConnections connections;
    private final Predicate<Identity> isForbidden;

    /**
     * Unpacks the programs that run jobs.
     *
     * @param host address of this node's stream port
     * @param localSocket socket at which the jobs register
     */
    public JobReception(
            StreamServer server,
            String host,
            Path programDirectory,
            Path localSocket,
            JobConnections connections,
            Predicate<Identity> isForbidden)
            throws IOException {
        this.connections = connections;
        this.isForbidden = isForbidden;
        this.server = server;
        this.host = host;
        this.localSocket = localSocket.toAbsolutePath();
        jobProgram = NativePrograms.unpack("fulcrum-job", programDirectory);
        launcher = NativePrograms.unpack("fulcrum-run", programDirectory);
    }

    @Override
    public JobTicket expect(JobOwner owner, Identity callerNode, OptionalInt caretakerPid) {
        byte[] bits = new byte[KEY_BYTES];
        random.nextBytes(bits);
        String key = HexFormat.of().formatHex(bits);
        String number =
                server.issueJobNumber(TOKEN_LIFE_MILLIS, stream -> start(stream, owner, callerNode, key, caretakerPid));
        return new JobTicket(host, server.port(), number + key);
    }

    /**
     * Passes the connection and its key on. The caller begins its TLS handshake only after OPENED, so nothing is
     * buffered here.
     */
    private void start(FrameStream stream, JobOwner owner, Identity callerNode, String key, OptionalInt caretakerPid)
            throws IOException {
        requireAllowed(callerNode);
        List<String> words = new ArrayList<>(List.of(
                key,
                Long.toString(ProcessHandle.current().pid()),
                Integer.toString(stream.socket().fd()),
                launcher.toString(),
                localSocket.toString()));
        words.addAll(owner.words());
        caretakerPid.ifPresent(caretaker -> words.addAll(0, List.of("first", Integer.toString(caretaker))));
        int pid = JobUnits.start(jobProgram, words);
        connections.addJob(pid, callerNode.name());
        requireAllowed(callerNode); // the node may have been forbidden meanwhile; the error cuts the connection
        stream.socket().release();
        LOG.info(LogEvent.JOB_STARTED, "started a job of user {} for another node", owner.uid());
    }

    private void requireAllowed(Identity callerNode) throws IOException {
        if (isForbidden.test(callerNode)) {
            throw new IOException("refused a job, because node " + callerNode.name() + " is forbidden");
        }
    }
}
