package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.PartLauncher;
import org.fulcrum.runtime.linux.proc.CommandLine;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.slurm.JobGroups;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives jobs to the processes that become managed. Thread-safe. */
public final class JobStarts {
    /** Variable in the environment of a job that was started with {@code --home best}. It moves with the job. */
    public static final String BEST_HOME = "FULCRUM_BEST_HOME";

    private static final Logger LOG = LoggerFactory.getLogger(JobStarts.class);
    private static final int MAX_NAME_CHARS = 64;
    private static final int MAX_COMMAND_CHARS = 256;

    /** The programs of Open MPI that start ranks. */
    private static final Pattern MPI_STARTER = Pattern.compile(".*/(orterun|orted|mpirun|prte|prted)");

    private final JobRegistry registry;
    private final Ranks ranks;
    private final JobMoves moves;
    private final IntFunction<String> userNames;

    JobStarts(JobRegistry registry, IntFunction<String> userNames, Ranks ranks, JobMoves moves) {
        this.moves = moves;
        this.ranks = ranks;
        this.registry = registry;
        this.userNames = userNames;
    }

    /**
     * Finds or creates the job of a {@code fulcrum-run}, and returns the variable for its environment. The job of an
     * MPI rank begins at its {@code mpirun}. Empty if the process cannot become a job.
     */
    public Optional<String> launched(int pid, String name) {
        Optional<Integer> starter = ProcFs.parent(pid)
                .filter(parent -> MPI_STARTER
                                .matcher(ProcFs.executable(parent).orElse(""))
                                .matches()
                        && ProcFs.realId(parent, "Uid").equals(ProcFs.realId(pid, "Uid")));
        starter.ifPresent(_ -> ranks.of(pid)); // stores the rank before the program runs
        try {
            String command = starter.isPresent()
                    ? CommandLine.of(starter.get())
                    : program(new String(ProcFs.bytes(pid, "cmdline"), StandardCharsets.UTF_8));
            Job job = registry.findOrCreate(
                    starter.orElse(pid),
                    shortened(name.isEmpty() ? slurmName(pid) : name, MAX_NAME_CHARS),
                    shortened(command, MAX_COMMAND_CHARS));
            return Optional.of(JobMembers.VARIABLE + "=" + job.id());
        } catch (OperatorException | IOException failed) {
            LOG.debug("process {} runs without a job: {}", pid, failed.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Prepares a job with a part on each of some nodes. Returns the ticket with which its caller starts the first part.
     */
    public JobTicket prepareParts(String name, List<String> nodes, JobOwner owner) throws OperatorException {
        try {
            return moves.parts().prepare(planned(name, "", owner.uid(), ""), nodes, owner);
        } catch (IOException failed) {
            throw new OperatorException(Obstacle.REFUSED.code(), Failures.describe(failed));
        }
    }

    /** Returns the job that the proxy of a Slurm job would start in a job network. */
    public Job plannedBy(int proxyPid, int uid) {
        return planned(
                slurmName(proxyPid),
                program(ProcFs.text(proxyPid, "cmdline").orElse("")),
                uid,
                JobGroups.of(proxyPid).map(JobGroups::id).orElse(""));
    }

    private Job planned(String name, String command, int uid, String slurmId) {
        return new Job(
                registry.newId(),
                shortened(name, MAX_NAME_CHARS),
                shortened(command, MAX_COMMAND_CHARS),
                uid,
                userNames.apply(uid),
                System.currentTimeMillis(),
                1,
                0,
                0,
                0,
                slurmId);
    }

    /** Returns whether a process is in a job network. */
    public boolean isInNetwork(int pid) {
        return moves.parts().isInNetwork(pid);
    }

    /**
     * If a {@code fulcrum-run} begins a job with a job network, starts the other parts. Must precede {@link #launched}.
     */
    public Optional<PartLauncher.FirstPart> launchedAsPart(int pid, ProcessTerms terms) throws OperatorException {
        try {
            return moves.parts()
                    .launched(
                            pid,
                            shortened(
                                    program(new String(ProcFs.bytes(pid, "cmdline"), StandardCharsets.UTF_8)),
                                    MAX_COMMAND_CHARS),
                            terms);
        } catch (IOException failed) {
            throw new OperatorException(Obstacle.REFUSED.code(), Failures.describe(failed));
        }
    }

    private static String slurmName(int pid) {
        return JobGroups.of(pid)
                .map(_ -> ProcFs.environment(pid).getOrDefault("SLURM_JOB_NAME", ""))
                .orElse("");
    }

    static boolean hasBestHome(Job job) {
        return ProcFs.environment(job.firstPid()).containsKey(BEST_HOME);
    }

    /** Returns the program and its arguments in the command line of a {@code fulcrum-run}. */
    static String program(String commandLine) {
        List<String> words = List.of(commandLine.split("\0", -1));
        int next = 1;
        while (next < words.size() && words.get(next).startsWith("-")) {
            String option = words.get(next);
            next += Set.of("--home", "--name", "--nodes", "--protect", "--protect-except")
                            .contains(option)
                    ? 2
                    : 1;
            if (option.equals("--")) {
                break;
            }
        }
        return words.stream().skip(next).collect(Collectors.joining(" ")).strip();
    }

    /** Also replaces control codes, and halves of surrogate pairs, which no file can store. */
    private static String shortened(String text, int maxChars) {
        StringBuilder clean = new StringBuilder();
        text.codePoints()
                .limit(maxChars)
                .forEach(c -> clean.appendCodePoint(
                        Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE ? ' ' : c));
        return clean.toString();
    }

    /** Finds or creates the job of an adopted process, and returns its id. */
    public String adopted(int pid) throws OperatorException {
        Job job = registry.findOrCreate(
                pid, shortened(slurmName(pid), MAX_NAME_CHARS), shortened(CommandLine.of(pid), MAX_COMMAND_CHARS));
        registry.members(job); // these members lack the variable, so they must be known before they become orphans
        return job.id();
    }

    /** Returns whether a process belongs to a moved job, and has the given pid within that job. */
    public boolean hasInnerPid(int pid, int innerPid) {
        return ProcFs.status(pid, "NSpid").orElse("").endsWith("\t" + innerPid)
                && registry.jobOf(pid).filter(job -> job.keeperPid() != 0).isPresent();
    }
}
