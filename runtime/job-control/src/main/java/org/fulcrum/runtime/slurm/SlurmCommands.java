package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/** Runs Slurm's commands, which must be in the runtime's PATH. Thread-safe. */
final class SlurmCommands implements SlurmLink {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Pattern RELEASE = Pattern.compile("\\b(\\d{2})\\.(\\d{2})\\.");
    private static final Recent<Integer> KNOWN_RELEASE = new Recent<>(() -> releaseIn(run("scontrol", "--version")));

    /** Earlier releases of squeue have the excluded nodes only as {@code %x}, which cannot join named fields. */
    private static final int RELEASE_WITH_EXC_NODES = 2405;

    private static final int RELEASE_WITHOUT_ARRAY_UNIQUE = 2302;

    /** Slurm's commands read options from variables. And sbatch passes all variables on to its job. */
    private static final Pattern KEPT_VARIABLE =
            Pattern.compile("PATH|LD_LIBRARY_PATH|SLURM_CONF(_SERVER)?|SLURM_SACK_\\w+|TZ");

    @Override
    public List<SlurmJob> jobs(String... options) throws IOException {
        List<Map<String, String>> rows = rows(options);
        if (release() >= RELEASE_WITHOUT_ARRAY_UNIQUE) {
            rows = new MergedTasks(SlurmCommands::run, SlurmCommands::rows).separate(rows, options);
        }
        return rows.stream().map(SlurmJob::of).toList();
    }

    private static List<Map<String, String>> rows(String... options) throws IOException {
        int release = release();
        String separator = newSeparator();
        String[] words = Stream.concat(Stream.of("squeue", "--all", "--noheader"), Stream.of(options))
                .toArray(String[]::new);
        // Without the second variable, release 22.05 merges a requeued task into the line of its array.
        Map<String, String> variables =
                Map.of("SQUEUE_FORMAT2", SlurmJob.format(release, separator), "SQUEUE_ARRAY_UNIQUE", "1");
        try {
            return SlurmJob.rows(run(variables, words), release, separator);
        } catch (SlurmException failed) {
            if (failed.mentions("Invalid job id")) {
                return List.of();
            }
            throw failed;
        }
    }

    @Override
    public String excludedNodes(SlurmJob job) throws IOException {
        if (release() >= RELEASE_WITH_EXC_NODES) {
            return job.demands().excludedNodes();
        }
        String start = job.id() + " ";
        return run("squeue", "--all", "--noheader", "--states=all", "--jobs=" + job.id(), "--format=%A %x")
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()).strip())
                .findFirst()
                .orElse("");
    }

    /** Returns the release of the commands, such as 2205. */
    static int release() throws IOException {
        return KNOWN_RELEASE.get(Duration.ofMinutes(1));
    }

    static int releaseIn(String version) {
        Matcher found = RELEASE.matcher(version);
        return found.find() ? Integer.parseInt(found.group(1) + found.group(2)) : 0;
    }

    /** Returns the last line of a failed command, except for the advice that scontrol adds to a refused reservation. */
    static String causeIn(String output) {
        return output.lines()
                .filter(line -> !line.matches("(Note, unless|If no partition) .*"))
                .reduce((_, last) -> last)
                .orElse("");
    }

    @Override
    public String run(List<String> words) throws IOException {
        return run(words.toArray(String[]::new));
    }

    /** Returns a separator for the fields of one answer, which no user can guess. */
    static String newSeparator() {
        return "|" + Long.toHexString(new SecureRandom().nextLong()) + "|";
    }

    static String run(String... words) throws IOException {
        return run(Map.of(), words);
    }

    /** Runs a command with further variables. Unlike its words, they are hidden from the node's users. */
    static String run(Map<String, String> variables, String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().keySet().removeIf(KEPT_VARIABLE.asMatchPredicate().negate());
        builder.environment()
                .putAll(Map.of("SLURM_TIME_FORMAT", "%s", "SLURM_BITSTR_LEN", "0", "FULCRUM_PROXY", "off"));
        builder.environment().putAll(variables);
        Optional<ChildProcesses.Result> result = ChildProcesses.run(builder, TIMEOUT);
        // strip() would also remove the separator of squeue's fields.
        String output =
                result.map(ended -> ended.output().replaceFirst("\\s+\\z", "")).orElse("timed out");
        if (result.isEmpty() || result.get().status() != 0) {
            throw new SlurmException("`" + Stream.of(words).limit(3).collect(Collectors.joining(" ")) + "` has failed: "
                    + causeIn(output));
        }
        return output;
    }
}
