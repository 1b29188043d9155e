package org.fulcrum.runtime.job;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The commands on this node that wait for the checkpoint, hibernation or migration of a job. A job that orders its own
 * move is frozen together with its command. The copy of the command has no connection to the daemon, so the image
 * contains its answer. Thread-safe.
 */
public final class WaitingCommands {
    private final Map<Integer, Command> byPid = new ConcurrentHashMap<>();

    /**
     * An order, and the lines that answer it in an image.
     *
     * @param jobId the id of the whole job
     * @param resumed the answer if the image is of the ordered kind
     * @param overtaken the answer if a checkpoint has come before an ordered move, or a move before a checkpoint
     */
    public record Order(String jobId, boolean isCheckpoint, String resumed, String overtaken) {}

    /** One command. Closing it ends its wait. */
    public final class Command implements AutoCloseable {
        private final int pid;
        private final Order order;
        private volatile boolean isInJob;

        private Command(int pid, Order order) {
            this.pid = pid;
            this.order = order;
        }

        /** Returns whether an examination has found the command in the job, so that it may be frozen now. */
        public boolean isInJob() {
            return isInJob;
        }

        @Override
        public void close() {
            byPid.remove(pid, this);
        }
    }

    /** Must precede the order. */
    public Command add(int pid, Order order) {
        Command command = new Command(pid, order);
        byPid.put(pid, command);
        return command;
    }

    /** Returns the answer for a process of a job or part, if the process waits for an order for that same job. */
    public Optional<String> answerFor(int pid, String jobId, boolean isCheckpoint) {
        Command command = byPid.get(pid);
        if (command == null || !command.order.jobId.equals(Job.wholeId(jobId))) {
            return Optional.empty();
        }
        command.isInJob = true;
        return Optional.of(
                command.order.isCheckpoint == isCheckpoint ? command.order.resumed : command.order.overtaken);
    }
}
