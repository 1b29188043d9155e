package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Moves, stores and cancels the jobs of a full queue at random, and restarts the controller meanwhile. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class SlurmChaosTest extends SlurmSite {
    /** Set this property for a longer run. */
    private static final int HANDOVERS = Integer.getInteger("fulcrum.test.handovers", 30);

    /** The grace of a handover, the timeout of one command of Slurm, and the time to store a job. */
    private static final Duration MAX_OUTSIDE = Duration.ofSeconds(60);

    private final Random random = new Random(TestRun.seed());
    private final Map<Path, Long> outsideSinceNanos = new HashMap<>();

    SlurmChaosTest() {
        super("t-slurm-chaos", "--nodes", "4");
    }

    @Test
    @Timeout(value = 3600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void noJobIsLostOrComputesOutsideAnAllocation() throws IOException {
        // On a slow machine, a queue may run out before all handovers.
        for (long done = 0; done < HANDOVERS; ) {
            done += runQueue(HANDOVERS - done);
        }
    }

    /** Returns the number of handovers. */
    private long runQueue(long wanted) throws IOException {
        Set<String> cancelled = new HashSet<>();
        try (BusyQueue queue = new BusyQueue(lab, 10 * Math.ceilDiv(HANDOVERS, 5))) {
            while (queue.handovers() < wanted && !queue.isEmpty()) {
                String node = "n" + (1 + random.nextInt(4));
                // Other jobs depend on those with other names.
                List<String> jobs = queue.ask(
                                "squeue -h -t R,PD -n job.sh -O JobID: ,State: ,admin_comment: | grep -E 'RUNNING|fulcrum' | cut -d ' ' -f 1")
                        .lines()
                        .toList();
                String job = jobs.isEmpty() ? "0" : jobs.get(random.nextInt(jobs.size()));
                String script = switch (random.nextInt(10)) {
                    case 0 ->
                        "(sleep " + random.nextInt(4)
                                + "; pid=$(cat /tmp/slurmctld.pid); kill $pid; while kill -0 $pid; do sleep 0.1; done; sleep "
                                + random.nextInt(4) + "; slurmctld -L " + lab.stateDirectory() + "/n4/slurmctld.log) & "
                                + drain(node, "--hibernate") + "; wait";
                    case 1 -> {
                        cancelled.add(job);
                        yield "(sleep " + random.nextInt(4) + "; scancel " + job + ") & "
                                + drain("$(squeue -h -j " + job + " -o %N | grep -m 1 n || echo n1)", "--hibernate")
                                + "; wait";
                    }
                    case 2 -> "fulcrum hibernate slurm/" + job + " && scontrol release " + job;
                    case 3, 4 -> drain(node, "");
                    default -> drain(node, "--hibernate");
                };
                CompletableFuture<Lab.CommandResult> step = CompletableFuture.supplyAsync(
                        () -> lab.exec("n4", TIMEOUT, "sh", "-c", script), Lab.OWN_THREAD);
                Waits.until(
                        script + " ends",
                        TIMEOUT,
                        () -> checkOutside() && step.isDone(),
                        () -> queue.ask("squeue; fulcrum jobs"));
            }
            queue.finishAndCheck(cancelled);
            assertTrue(queue.handovers() > 0, "no job has moved");
            return queue.handovers();
        }
    }

    private static String drain(String node, String option) {
        return "node=" + node + "; fulcrum drain $node --jobs --wait --timeout 15 " + option
                + "; fulcrum undrain $node; sleep 2";
    }

    /** Fails if processes have been running for too long in a control group between two allocations. */
    private boolean checkOutside() {
        Set<Path> outside = Stream.of("n1", "n2", "n3", "n4")
                .flatMap(SlurmChaosTest::freezerGroups)
                .filter(group -> group.getFileName().toString().startsWith("fulcrum-slurm-"))
                .filter(group -> !KernelFiles.read(group.resolve("cgroup.procs"))
                                .isEmpty()
                        && KernelFiles.read(group.resolve("freezer.state")).startsWith("THAWED"))
                .collect(Collectors.toSet());
        outsideSinceNanos.keySet().retainAll(outside);
        outside.forEach(group -> assertTrue(
                System.nanoTime() - outsideSinceNanos.computeIfAbsent(group, _ -> System.nanoTime())
                        < MAX_OUTSIDE.toNanos(),
                group::toString));
        return true;
    }

    private static Stream<Path> freezerGroups(String node) {
        try (Stream<Path> groups = Files.list(Path.of("/sys/fs/cgroup/freezer/fulcrum-t-slurm-chaos-" + node))) {
            return groups.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
