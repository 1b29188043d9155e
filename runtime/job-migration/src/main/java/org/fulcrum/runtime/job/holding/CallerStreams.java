package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;

/**
 * Decides about the standard streams that a job shares with its caller: they are relayed, or freed by {@code --nohup}.
 */
public final class CallerStreams {
    /** A shell keeps copies of its streams under this number and higher ones. */
    private static final int FIRST_COPY = 10;

    private final JobScope scope;
    private final JobFindings findings;
    private final Map<String, Stream> byKey = new LinkedHashMap<>();

    /** A stream that needs a new relay, with a descriptor of the runtime. */
    public record Stream(String relayId, boolean isInput, int fd) {}

    CallerStreams(JobScope scope, JobFindings findings) {
        this.scope = scope;
        this.findings = findings;
    }

    public List<Stream> all() {
        return List.copyOf(byKey.values());
    }

    static boolean mayBeStream(Description file) {
        boolean isUsedBothWays = file.reads()
                && file.writes()
                && file.holders().stream().anyMatch(holder -> holder.number() > 2 && holder.number() < FIRST_COPY);
        return file.isStandardStream() && !isUsedBothWays
                || TerminalEnd.isTerminal(file)
                || file.status().type() == S_IFIFO && !file.reads();
    }

    /** Returns the replacement of a stream, and adds a finding that begins with {@code cause}. */
    public OpenFile replace(Description file, String cause) {
        int pid = file.first().pid();
        OpenFile freed = new OpenFile(file.flags(), new FreedStream());
        Set<Boolean> directions = file.holders().stream()
                .map(holder -> freed.isInput(holder.number()))
                .collect(Collectors.toSet());
        if (!scope.nohup()) {
            findings.warn(
                    Obstacle.STREAM,
                    pid,
                    cause
                            + "; it is relayed through a pipe, so the job needs this node unless it is freed with --nohup");
            return new OpenFile(
                    file.flags(),
                    new RelayedStream(
                            directions.contains(true) ? relay(file, true) : "",
                            directions.contains(false) ? relay(file, false) : ""));
        }
        if (directions.contains(true) && !TerminalEnd.isTerminal(file) && FileCalls.number(file.fd(), FIONREAD) > 0) {
            findings.block(Obstacle.STREAM, pid, cause + ", and has unread input; move the job without --nohup");
        } else {
            findings.warn(Obstacle.STREAM, pid, cause + "; input ends, and output continues in " + scope.outputName());
        }
        return freed;
    }

    /** All outputs to one place share a relay, which keeps their order. */
    private String relay(Description file, boolean isInput) {
        boolean hasOffset = file.status().type() == S_IFREG && (file.flags() & O_APPEND) == 0;
        String key = (hasOffset ? file.index() : file.status().key()) + " " + isInput;
        return byKey.computeIfAbsent(key, _ -> new Stream(scope.relayPrefix() + byKey.size(), isInput, file.fd()))
                .relayId();
    }
}
