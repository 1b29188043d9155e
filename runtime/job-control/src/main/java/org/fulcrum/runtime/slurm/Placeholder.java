package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.log.Failures;

/**
 * A job of Slurm that only sleeps. It has the demands of another job, and a priority just below that of a job of a
 * drain. So Slurm gives it the next room that would fit the other job. It ends by itself 2 min after its start.
 *
 * @param minutes its time limit; 0 for that of the partition
 * @param submitted receives the job's id at once, also if a later step fails. Cancel the job by that id, because its
 *     owner may be able to change its name
 */
public record Placeholder(
        SlurmController slurm,
        String name,
        SlurmJob model,
        long minutes,
        Set<String> excludedNodes,
        Consumer<String> submitted) {
    /** The highest priority that Slurm accepts. job_submit.lua guards the jobs with this priority and the next two. */
    public static final long TOP_PRIORITY = 0xfffffffdL;

    /** Submits the job as root, without licences. So no limit of the model's user applies. Returns its id. */
    public String submitAsRoot() throws IOException {
        return submit(List.of("--priority=" + (TOP_PRIORITY - 2)));
    }

    /** Submits the job for the model's user, account and QOS. Returns its id. */
    public String submitAsOwner(boolean needsLicences) throws IOException {
        String id = submit(optionsOfOwner(needsLicences));
        slurm.run("scontrol", "update", "JobId=" + id, "Priority=" + (TOP_PRIORITY - 1), "StartTime=now");
        return id;
    }

    /** Returns why Slurm would refuse {@link #submitAsOwner} with licences. Submits nothing. */
    public Optional<String> refusalAsOwner() throws IOException {
        List<String> options = optionsOfOwner(true);
        options.add("--test-only");
        try {
            slurm.run(command(options).toArray(String[]::new));
            return Optional.empty();
        } catch (SlurmException failed) {
            if (failed.isTimeout()) {
                throw failed;
            }
            // Unlike a submission, the test also fails if no node is available.
            return Optional.of(Failures.describe(failed).replaceFirst("^.*?has failed: (allocation failure: )?", ""))
                    .filter(cause -> !cause.matches("(?i)requ(est|ir)ed nodes? .*"));
        }
    }

    /** Only an operator may set a priority, and sbatch gives up its rights before it submits. */
    private List<String> optionsOfOwner(boolean needsLicences) {
        SlurmJob.Owner owner = model.owner();
        List<String> options = new ArrayList<>(List.of(
                "--uid=" + Integer.toUnsignedString(owner.uid()),
                "--gid=" + Integer.toUnsignedString(owner.gid()),
                "--begin=now+60"));
        addUnlessEmpty(options, "--account=", owner.account());
        addUnlessEmpty(options, "--qos=", owner.qos());
        addUnlessEmpty(options, "--licenses=", needsLicences ? model.demands().licences() : "");
        return options;
    }

    private String submit(List<String> options) throws IOException {
        String id = slurm.submit(command(options));
        submitted.accept(id);
        return id;
    }

    private List<String> command(List<String> options) throws IOException {
        SlurmJob.Demands demands = model.demands().perNode();
        List<String> words = new ArrayList<>(List.of(
                "sbatch",
                "--parsable",
                "--job-name=" + name,
                "--comment=for job " + model.handle(),
                "--partition=" + demands.partition(),
                "--nodes=1",
                "--ntasks=1",
                "--no-requeue",
                "--chdir=/",
                "--output=/dev/null"));
        words.add(demands.isExclusive() ? "--exclusive" : "--cpus-per-task=" + demands.processors());
        addUnlessEmpty(words, "--mem=", demands.memoryBytes() == 0 ? "" : (demands.memoryBytes() >> 20) + "M");
        addUnlessEmpty(words, "--time=", minutes == 0 ? "" : Long.toString(minutes));
        addUnlessEmpty(words, "--constraint=", demands.constraint());
        addUnlessEmpty(
                words,
                "--exclude=",
                Stream.concat(
                                excludedNodes.stream().map(SlurmController::slurmName),
                                Stream.of(slurm.excludedNodes(model)))
                        .filter(list -> !list.isEmpty())
                        .collect(Collectors.joining(",")));
        words.addAll(options);
        words.add("--wrap=exec sleep 120");
        return words;
    }

    /** Adds an option of sbatch if it has a value. */
    public static void addUnlessEmpty(List<String> words, String option, String value) {
        if (!value.isEmpty()) {
            words.add(option + value);
        }
    }
}
