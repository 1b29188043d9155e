package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how Fulcrum recognizes the namespaces that Slurm's plugin namespace/linux gives a job. */
class SlurmNamespacesTest {

    @ParameterizedTest
    @CsvSource({"--mount, false", "--pid, true", "--user, true"})
    void proxyWithOtherPidsOrUsersIsRecognized(String namespace, boolean expected) throws IOException {
        Process job = new ProcessBuilder("unshare", "--fork", namespace, "sh", "-c", "echo; read line").start();
        try {
            assertEquals('\n', job.getInputStream().read());
            int pid = (int) job.children().findFirst().orElseThrow().pid();
            BatchProxy proxy = new BatchProxy(pid, new JobGroups("1", List.of()), "step_batch");
            assertEquals(expected, proxy.hasOwnIds((int) ProcessHandle.current().pid()));
        } finally {
            job.getOutputStream().close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "namespace/linux, - CLONE_NEWPID, true",
        "namespace/linux, - clone_newuser, true",
        "namespace/linux, '# - CLONE_NEWPID', false",
        "namespace/tmpfs, - CLONE_NEWPID, false"
    })
    void doctorReadsTheFlags(String plugin, String line, boolean expected, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("namespace.yaml"), "defaults:\n  clone_ns_flags:\n    " + line + "\n");
        SlurmSettings settings =
                new SlurmSettings(Map.of("NamespaceType", plugin, "SLURM_CONF", directory + "/slurm.conf"));
        assertEquals(expected, settings.namespaceProblem("n1").isPresent());
    }
}
