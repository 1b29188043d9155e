package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the paths of cgroup v2, which the lab's Slurm does not use. */
class JobGroupsTest {
    @TempDir
    Path root = Path.of("");

    private Optional<JobGroups> of(String group) {
        return JobGroups.of("0::" + group + "\n", "30 23 0:26 / " + root + " rw - cgroup2 cgroup2 rw\n");
    }

    @Test
    void jobHasTheLimitsOfItsGroup() throws IOException {
        Path job = Files.createDirectories(root.resolve("system.slice/slurmstepd.scope/job_12"));
        Files.createDirectories(job.resolveSibling("system"));
        Files.writeString(job.resolve("cpuset.cpus"), "0-2,64\n");
        Files.writeString(job.resolve("memory.max"), "4096\n");

        JobGroups found = of("/system.slice/slurmstepd.scope/job_12/step_batch/user/task_0")
                .orElseThrow();

        assertEquals(
                List.of("12", "{0, 1, 2, 64}", 4096L),
                List.of(found.id(), found.processors().toString(), found.limitBytes()));
        assertEquals(List.of(found), JobGroups.onNode("n1", List.of(root)));
    }

    @Test
    void idOfANewerReleaseComesFromTheTitleOfSlurmstepd() throws IOException {
        String group = "system.slice/slurmstepd.scope/sEKNKTV3WPV500/step_batch";
        Process stepd = new ProcessBuilder("bash", "-c", "exec -a 'slurmstepd: [77.batch]' cat").start();
        try {
            Files.writeString(
                    Files.createDirectories(root.resolve(group + "/slurm")).resolve("cgroup.procs"),
                    stepd.pid() + "\n");
            stepd.getOutputStream().write('x');
            stepd.getOutputStream().flush();
            assertEquals('x', stepd.getInputStream().read());

            assertEquals("77", of("/" + group + "/user/task_0").orElseThrow().id());
        } finally {
            stepd.destroy();
        }
    }

    @Test
    void userCannotImitateAJob() {
        assertEquals(
                Optional.empty(),
                of("/user.slice/user-1000.slice/user@1000.service/a.slice/slurmstepd.scope/job_12/step_batch"));
    }
}
