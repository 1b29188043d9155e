package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reboots all nodes of a full cluster whose queue has arrays, licences, dependants and pools. */
@Timeout(value = 1200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SecondTier
class SlurmRebootTest extends SlurmSite {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final Duration REBOOT_TIMEOUT = NODE_REBOOT_TIMEOUT.multipliedBy(NODES.size());

    SlurmRebootTest() {
        super(
                "t-slurm-reboot",
                "--nodes",
                "4",
                "--config",
                "n1: slurm.follow=reboot",
                "--config",
                "n2: slurm.follow=reboot",
                "--config",
                "n3: slurm.follow=reboot",
                "--config",
                "n4: slurm.follow=reboot");
    }

    private List<String> boots() {
        return NODES.stream().map(lab::bootOf).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200 | fulcrum reboot 'n[1-4]' --hibernate",
                "60 | fulcrum reboot 'n[1-4]'",
                "200 | scontrol reboot ASAP nextstate=resume n[1-4]"
            })
    void eachJobRunsOnce(int count, String command) throws IOException {
        try (BusyQueue queue = new BusyQueue(lab, count)) {
            List<String> before = boots();
            if (command.startsWith("scontrol")) {
                queue.holdJobs(); // all nodes drain at once, so no later job would replace one that has ended
            }
            run(command);
            if (command.startsWith("fulcrum")) {
                Waits.until(
                        "the reboot ends",
                        REBOOT_TIMEOUT,
                        () -> !queue.ask("fulcrum reboot --status").matches("(?s)|.*: running.*"),
                        () -> queue.ask("fulcrum reboot --status"));
                assertContains("4 of 4 nodes done", run("fulcrum reboot --status --wait"));
            } else {
                Waits.until(
                        "the reboot ends",
                        REBOOT_TIMEOUT,
                        () -> queue.ask("sinfo -h -o %t").matches("((alloc|mix|idle|comp)\\s*)+"),
                        () -> queue.ask("sinfo -N"));
            }
            List<String> after = boots();
            IntStream.range(0, NODES.size()).forEach(i -> assertNotEquals(before.get(i), after.get(i)));
            assertNotEquals("", run("squeue -h -t PD"));
            queue.finishAndCheck(Set.of());
            assertTrue(queue.handovers() >= NODES.size(), () -> queue.handovers() + " handovers");
            assertEquals("", run("fulcrum events | grep -i 'dead\\|died\\|lost' || true"));
        }
    }
}
