package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.JobName;

/** Describes the jobs and programs of a node that does not respond or has died. Does not use JavaFX. */
public final class OutageText {
    private static final int COMMAND_CHARACTERS = 48;

    /**
     * A job whose home has failed, or a single program.
     *
     * @param jobId empty for a single program
     * @param name short name for use in a sentence
     * @param line one line of a list, with the user
     */
    public record Unit(String jobId, String name, String line) {
        /** Returns whether the unit is a whole job. */
        public boolean isJob() {
            return !jobId.isEmpty();
        }
    }

    private OutageText() {}

    /** Returns one unit per job whose home is the node, and then one per other program. */
    public static List<Unit> units(List<NodeLoss.Program> programs, String node) {
        Map<String, Unit> jobs = new LinkedHashMap<>();
        List<Unit> others = new ArrayList<>();
        for (NodeLoss.Program program : programs) {
            Optional<JobName> job = program.job().filter(known -> !known.id().isEmpty());
            if (program.job().isEmpty() || !program.key().home().equals(node)) {
                others.add(unitOf(program, job));
            } else {
                job.ifPresent(known -> jobs.putIfAbsent(known.id(), unitOf(known, program.user())));
            }
        }
        return Stream.concat(jobs.values().stream(), others.stream()).toList();
    }

    /** Returns the lost units of an outage, and then the unreachable ones. */
    public static List<Unit> units(NodeLoss loss) {
        return Stream.concat(lost(loss).stream(), unreachable(loss).stream()).toList();
    }

    private static Unit unitOf(JobName job, String user) {
        String name = Formats.job(job.name(), job.command());
        return new Unit(job.id(), Formats.jobOf(name, user), "job " + name + "  " + PlainText.of(user));
    }

    private static Unit unitOf(NodeLoss.Program program, Optional<JobName> job) {
        String command = Formats.shortCommand(program.command(), COMMAND_CHARACTERS);
        String ofJob = job.map(
                        known -> " of " + Formats.jobOf(Formats.job(known.name(), known.command()), program.user()))
                .orElse("");
        return new Unit(
                "",
                (command.isEmpty() ? program.key().toString() : command.split(" ", 2)[0]) + ofJob,
                program.key() + (program.user().isEmpty() || job.isPresent() ? "" : "  " + PlainText.of(program.user()))
                        + "  " + command + ofJob);
    }

    /** Returns the numbers of some units, such as {@code 2 jobs and 1 program}. */
    public static String count(List<Unit> units) {
        long jobs = units.stream().filter(Unit::isJob).count();
        String programs = Formats.quantity(units.size() - jobs, "program");
        return jobs == 0 ? programs : Formats.quantity(jobs, "job") + (jobs == units.size() ? "" : " and " + programs);
    }

    /** Returns the numbers with a verb, such as {@code 1 job is}. */
    public static String count(List<Unit> units, String singular, String plural) {
        return count(units) + " " + (units.size() == 1 ? singular : plural);
    }

    /** Returns the first names of some units, such as {@code a, b, c and 2 more}. */
    public static String names(List<Unit> units, int max) {
        return units.stream().limit(max).map(Unit::name).collect(Collectors.joining(", "))
                + (units.size() > max ? " and " + (units.size() - max) + " more" : "");
    }

    public static List<Unit> lost(NodeLoss loss) {
        return units(loss.programs(), loss.node());
    }

    public static List<Unit> unreachable(NodeLoss loss) {
        return units(loss.unreachable(), loss.node());
    }

    /** Returns the numbers of a loss, such as {@code 1 job lost, 2 unreachable}; empty if there are none. */
    public static String programs(NodeLoss loss) {
        return programs(lost(loss), unreachable(loss));
    }

    /** Does the same, and counts the jobs that continue from their checkpoints separately. */
    public static String programs(NodeLoss loss, Predicate<Unit> continues) {
        long restarts = units(loss).stream().filter(continues).count();
        String others = programs(
                lost(loss).stream().filter(continues.negate()).toList(),
                unreachable(loss).stream().filter(continues.negate()).toList());
        return restarts == 0
                ? others
                : others.isEmpty()
                        ? Formats.quantity(restarts, "job") + " protected"
                        : others + ", " + restarts + " protected";
    }

    private static String programs(List<Unit> lost, List<Unit> unreachable) {
        if (lost.isEmpty()) {
            return unreachable.isEmpty() ? "" : count(unreachable) + " unreachable";
        }
        return count(lost) + " lost"
                + (unreachable.isEmpty() ? "" : ", " + Formats.count(unreachable.size()) + " unreachable");
    }
}
