package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An administrator follows docs/administrators/tasks.md. One job must survive all the tasks. */
@SecondTier
@Tag("lab")
@Tag("runtime.cli")
@Tag("runtime.jobmanager")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TasksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Instructions page = new Instructions("administrators/tasks.md");
    private final Lab lab = Lab.up("tasks", 2, Map.of(), List.of("n1: timeout.peer=15", "n2: timeout.peer=15"));
    private final LabShell shell = new LabShell(lab, page);

    TasksTest() throws IOException {}

    @AfterEach
    void endLab() {
        lab.close();
    }

    private String startJob(String node, String name) {
        shell.run(node, false, "fulcrum run --name " + name + " -- ./simulate >" + name + ".out 2>&1 &");
        Supplier<String> id = () -> lab.fulcrum("n1", "jobs", "--name", name, "-o", "job", "--no-headers")
                .text()
                .strip();
        Waits.until("n1 lists " + name, TIMEOUT, () -> !id.get().isEmpty());
        return id.get();
    }

    @Test
    void commandsPrintWhatThePageShows() throws IOException {
        String job = startJob("n2", "membrane");
        page.follow("Repair a node", step -> {
            if (step.commands().contains("undrain")) {
                lab.on("n2");
            }
            return shell.apply(step);
        });
        page.follow("Upgrade the kernels", shell);
        page.follow("Evacuate a node before a deadline", shell);
        lab.fulcrum("n1", "undrain", "n2").requireSuccess();

        startJob("n2", "sweep");
        Waits.until(
                "n1 has a report with the job",
                TIMEOUT,
                () -> lab.fulcrum("n1", "ps", "--node", "n2").text().contains("simulate"));
        lab.off("n2");
        page.follow("What happens when a node dies?", shell);
        lab.on("n2");
        page.follow("After the return of a dead node", shell);

        cutPowerOfTheNewHome(job);
        page.follow("A job in doubt", shell);

        shell.endSimulations();
        assertEquals("42\n", shell.run("n1", false, "fulcrum wait " + job + " >/dev/null; cat membrane.out"));
        assertEquals(List.of(), page.remaining());
    }

    private void cutPowerOfTheNewHome(String job) throws IOException {
        NodeRuntime home = new NodeRuntime(lab, "n1");
        home.setFaultPoint(JobFaultPoint.JOB_HANDED_OVER.name(), "hold");
        Process unusedMove = lab.startCommand("n1", "fulcrum", "migrate", "--job", job, "n2");
        Waits.until("the job is handed over", TIMEOUT, () -> Files.exists(home.heldFile()));
        lab.off("n2");
        Files.delete(home.heldFile());
    }
}
