package org.fulcrum.runtime.job;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.fulcrum.runtime.linux.ChildProcesses;
import org.fulcrum.runtime.linux.FrameStream;
import org.fulcrum.runtime.linux.NativePrograms;
import org.fulcrum.runtime.wire.StreamServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts jobs on this node for callers on other nodes. */
public final class JobReception {
    private static final Logger LOG = LoggerFactory.getLogger(JobReception.class);
    private static final long TOKEN_LIFE_MILLIS = 60_000;
    private static final int KEY_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final StreamServer server;
    private final String host;
    private final Path jobProgram;
    private final Path launcher;
    private final Path localSocket;

    /**
     * Unpacks the programs that run jobs.
     *
     * @param host address of this node's stream port
     * @param localSocket socket at which the jobs register
     */
    public JobReception(StreamServer server, String host, Path programDirectory, Path localSocket) throws IOException {
        this.server = server;
        this.host = host;
        this.localSocket = localSocket.toAbsolutePath();
        jobProgram = NativePrograms.unpack("fulcrum-job", programDirectory);
        launcher = NativePrograms.unpack("fulcrum-run", programDirectory);
    }

    /** Returns a ticket with which one job of this owner can start within 60 s. */
    public JobTicket expect(JobOwner owner) {
        byte[] bits = new byte[KEY_BYTES];
        random.nextBytes(bits);
        String key = HexFormat.of().formatHex(bits);
        String number = server.issueJobNumber(TOKEN_LIFE_MILLIS, stream -> start(stream, owner, key));
        return new JobTicket(host, server.port(), number + key);
    }

    /**
     * Passes the connection and its key on. The caller begins its TLS handshake only after OPENED, so nothing is
     * buffered here.
     */
    private void start(FrameStream stream, JobOwner owner, String key) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                jobProgram.toString(),
                Integer.toString(stream.socket().fd()),
                launcher.toString(),
                localSocket.toString()));
        command.addAll(owner.words());
        Process process =
                ChildProcesses.start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT));
        try (OutputStream input = process.getOutputStream()) {
            input.write(key.getBytes(StandardCharsets.US_ASCII)); // all users could read an argument
        }
        try (InputStream ready = process.getInputStream()) {
            if (ready.read() < 0) {
                throw new IOException("fulcrum-job has ended before it took the connection");
            }
        }
        stream.socket().release();
        LOG.info("process {} starts a job of user {} for another node", process.pid(), owner.uid());
    }
}
