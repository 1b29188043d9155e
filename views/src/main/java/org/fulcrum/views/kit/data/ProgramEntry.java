package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * A running, unreachable, lost or ended program in a table. Does not use JavaFX.
 *
 * @param key home node and pid
 * @param node node that runs the program, or that the program was lost with
 * @param user owner; empty if unknown
 * @param command command line; empty if unknown
 * @param running figures of the program; null if the program is unreachable, is lost or has ended
 * @param lost whether the program was lost with a node
 * @param unreachable whether the program may still run, but {@code node} gives no answer
 * @param job the job for which this entry stands; {@code running} then has its total
 */
public record ProgramEntry(
        ProcessKey key,
        String node,
        String user,
        String command,
        @Nullable ProcessSnapshot running,
        boolean lost,
        boolean unreachable,
        Optional<JobEntry> job) {
    private static final int COMMAND_CHARACTERS = 160;

    /** Creates the entry of a single program. */
    public ProgramEntry(
            ProcessKey key,
            String node,
            String user,
            String command,
            @Nullable ProcessSnapshot running,
            boolean lost,
            boolean unreachable) {
        this(key, node, user, command, running, lost, unreachable, Optional.empty());
    }

    /** Returns the entry of a whole job. */
    public static ProgramEntry of(JobEntry job) {
        ProcessSnapshot total = job.total();
        return new ProgramEntry(
                total.key(),
                job.reportedParts().stream().map(JobEntry::home).distinct().collect(Collectors.joining(",")),
                total.user(),
                total.command(),
                job.hasEnded() || job.isStored() ? null : total,
                false,
                false,
                Optional.of(job));
    }

    /** Returns what identifies the entry in a table. A job keeps its id at a new home. */
    public Object rowKey() {
        return job.isPresent() ? job.get().id() : key;
    }

    /** Returns the entry of a running program. */
    public static ProgramEntry of(ProcessSnapshot program) {
        return new ProgramEntry(
                program.key(), program.node(), program.user(), program.command(), program, false, false);
    }

    /** Returns the entry of a program that was lost with a node. */
    public static ProgramEntry of(NodeLoss.Program program, String node) {
        return new ProgramEntry(program.key(), node, program.user(), program.command(), null, true, false);
    }

    /** Returns the entry of a program that depends on a node that gives no answer. */
    public static ProgramEntry unreachable(NodeLoss.Program program, String node) {
        return new ProgramEntry(program.key(), node, program.user(), program.command(), null, false, true);
    }

    /** Returns the entry of a program that is not lost. */
    public static ProgramEntry of(ProcessSnapshot program, SnapshotIndex cluster) {
        String silentNode = cluster.unreachablePrograms().get(program.key());
        return silentNode == null
                ? of(program)
                : unreachable(new NodeLoss.Program(program.key(), program.user(), program.command()), silentNode);
    }

    /** Returns all running, unreachable and lost programs of a cluster. */
    public static List<ProgramEntry> all(SnapshotIndex cluster) {
        List<ProgramEntry> entries =
                new ArrayList<>(cluster.snapshot().processes().size());
        for (ProcessSnapshot program : cluster.snapshot().processes()) {
            if (cluster.isLost(program)) {
                String node = cluster.lostPrograms().getOrDefault(program.key(), program.node());
                entries.add(
                        new ProgramEntry(program.key(), node, program.user(), program.command(), null, true, false));
            } else {
                entries.add(of(program, cluster));
            }
        }
        for (NodeLoss loss : cluster.snapshot().losses()) {
            for (NodeLoss.Program program : loss.programs()) {
                // If both nodes of a program have died, both losses list the program.
                if (cluster.snapshot().process(program.key()).isEmpty()
                        && loss.node().equals(cluster.lostPrograms().get(program.key()))) {
                    entries.add(of(program, loss.node()));
                }
            }
            for (NodeLoss.Program program : loss.unreachable()) {
                if (cluster.snapshot().process(program.key()).isEmpty()
                        && loss.node().equals(cluster.unreachablePrograms().get(program.key()))) {
                    entries.add(unreachable(program, loss.node()));
                }
            }
        }
        return entries;
    }

    /** Returns this entry for a program that snapshots no longer list. */
    public ProgramEntry ended() {
        return new ProgramEntry(key, node, user, command, null, false, false, job);
    }

    /**
     * Returns whether the console can give orders for the entry as a process. Guests of other sites have no known
     * owner.
     */
    public boolean takesOrders() {
        return running != null && !user.isEmpty() && job.isEmpty();
    }

    /** Returns whether the entry is a stored job, which has neither a home nor a pid. */
    public boolean isStored() {
        return job.filter(JobEntry::isStored).isPresent();
    }

    /** Returns the command without directories. */
    public String name() {
        if (job.isPresent()) {
            return job.get().name();
        }
        if (running != null && command.isBlank()) {
            return Formats.program(running, COMMAND_CHARACTERS);
        }
        if (command.isBlank() && (lost || unreachable)) {
            return "(unknown command)";
        }
        return command.isBlank() && user.isEmpty()
                ? "(guest of another site)"
                : Formats.program(command, COMMAND_CHARACTERS);
    }

    /** Returns {@link #name}, after the name of the program's job if that says more. */
    public String nameIn(SnapshotIndex cluster) {
        String own = name();
        return cluster.jobNameOf(key)
                        .filter(ofJob -> job.isEmpty() && !own.startsWith(ofJob.replace("…", "")))
                        .map(ofJob -> ofJob + ": ")
                        .orElse("")
                + own;
    }

    /** Returns the state in one or two words. */
    public String state() {
        if (job.isPresent()
                && (running != null || job.get().hasEnded() || job.get().isStored())) {
            return job.get().wholeState();
        }
        if (unreachable) {
            return "unreachable";
        }
        if (running == null) {
            return lost ? "lost" : "ended";
        }
        return Formats.residency(running.residency());
    }

    /** Returns a figure of a running program as text; empty for other programs. */
    public String figure(Function<ProcessSnapshot, String> text) {
        return Optional.ofNullable(running).map(text).orElse("");
    }

    /** Returns why the program or job cannot move; empty if nothing is known to prevent this. */
    public String obstacle(SnapshotIndex cluster) {
        return running == null
                ? ""
                : job.isPresent() ? job.get().job().obstacle() : cluster.jobs().obstacle(running);
    }

    /** Returns how a table marks the program. */
    public RowMark mark() {
        if (lost) {
            return RowMark.LOST;
        }
        if (unreachable) {
            return RowMark.WARNING;
        }
        return running == null ? RowMark.FADED : RowMark.NONE;
    }
}
