package org.fulcrum.runtime.job.copy;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.ErrorOutput;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.work.SystemWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the outside connections of a job that leaves, and names them in the standard error of the copy that resumes. */
public record ConnectionResets(Job job, FrozenCopy copy, Supplier<UserAgent> agents) implements JobParticipant {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionResets.class);

    /** Precedes the commit, so that a failed write leaves the job and its connections as they are. */
    public void prepare(List<OutsideConnection> connections) throws IOException {
        copy.resets()
                .draft(connections.stream()
                        .filter(connection -> connection.peer() instanceof OutsidePeer.Tcp)
                        .map(connection -> new ResetFile.Reset(
                                ProcessId.of(connection.holders().getFirst().pid()),
                                connection.peer().word()))
                        .toList());
    }

    /**
     * Follows the commit at once, so that a server has freed its licence when the job asks again. Only logs failures,
     * because the move must continue.
     */
    public void abort(List<OutsideConnection> connections, List<Integer> relays) {
        try {
            copy.resets().confirm();
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot record the resets of job {}: {}", job.label(), e.getMessage());
        }
        for (OutsideConnection connection : connections) {
            try {
                connection.abort(relays);
            } catch (RuntimeException e) {
                LOG.warn(
                        LogEvent.MOVE_FAILED,
                        "cannot reset the connection of job {} to {}, so its server sees a plain close: {}",
                        job.label(),
                        connection.peer().word(),
                        e.getMessage());
            }
        }
    }

    public static String describe(ResetFile.Reset reset) {
        return "the connection to " + PlainText.ofBytes(reset.peer())
                + " was reset, because the job was migrated, stored or restarted";
    }

    @Override
    public void afterKept(List<ProcessId> processes) {
        report();
    }

    @Override
    public void afterArrival(List<ProcessId> processes) {
        report();
    }

    /** The first process of a further part has no output, but its launcher forwards that of the ranks. */
    private void report() {
        copy.resets().read().stream()
                .collect(Collectors.groupingBy(
                        reset -> job.position() == 0
                                ? new ProcessId(job.firstPid(), job.firstStartTicks())
                                : reset.holder(),
                        Collectors.mapping(
                                reset -> "fulcrum: " + describe(reset) + "\n", Collectors.toCollection(TreeSet::new))))
                .forEach((process, lines) -> {
                    ErrorOutput errors = new ErrorOutput(agents.get(), process);
                    if (errors.isFull()) { // its reader may be frozen with the job
                        SystemWork.INSTANCE.start("notice for " + job.id(), () -> write(errors, lines));
                    } else {
                        write(errors, lines);
                    }
                });
    }

    private void write(ErrorOutput errors, Set<String> lines) {
        try (errors) {
            lines.forEach(errors::write);
        } catch (RuntimeException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot name the resets in the output of job {}: {}",
                    job.label(),
                    e.getMessage());
        }
    }
}
