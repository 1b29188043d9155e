package org.fulcrum.runtime.member.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.scheduling.DecisionListener;
import org.fulcrum.runtime.sim.Recorder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what this node knows and decides at each heartbeat. {@code fulcrum simulate --recorded} reads these files. If
 * the disk is full, the node continues to work without the recording. The recording resumes when there is space again.
 * Thread-safe.
 */
public final class DecisionLog implements DecisionListener, AutoCloseable {
    /** Ending of a recording's file name. The first part of the file name is the name of the node. */
    static final String FILE_SUFFIX = ".recording";

    private static final Logger LOG = LoggerFactory.getLogger(DecisionLog.class);

    private final Recorder recorder;
    private boolean failing;
    private boolean closed;

    private DecisionLog(Recorder recorder) {
        this.recorder = recorder;
    }

    /**
     * Starts a recording if the node's configuration asks for one.
     *
     * @throws IOException if the file cannot be written
     */
    public static Optional<DecisionLog> of(NodeConfig config) throws IOException {
        if (config.recordDirectory().isEmpty()) {
            return Optional.empty();
        }
        Path file = config.recordDirectory().get().resolve(config.name() + FILE_SUFFIX);
        try {
            DecisionLog decisionLog = new DecisionLog(new Recorder(file));
            LOG.info(LogEvent.NODE_RECORDING, "recording each heartbeat to {}", file);
            return Optional.of(decisionLog);
        } catch (IOException failed) {
            throw new IOException("record.directory: cannot write " + file + ": " + failed.getMessage(), failed);
        }
    }

    @Override
    public synchronized void roundEnded(Situation situation, List<Decision> decisions) {
        if (closed) {
            return;
        }
        try {
            recorder.beat(System.currentTimeMillis(), situation, decisions);
            failing = false;
        } catch (IOException failed) {
            if (!failing) {
                LOG.warn(
                        LogEvent.NODE_RECORDING,
                        "recording paused, retrying at each heartbeat: {}",
                        failed.getMessage());
            }
            failing = true;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            recorder.close();
        } catch (IOException failed) {
            LOG.warn(
                    LogEvent.NODE_RECORDING,
                    "closing the recording failed, its last heartbeats may be missing: {}",
                    failed.getMessage());
        }
    }
}
