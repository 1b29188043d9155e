package org.fulcrum.runtime.remotestart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.api.ProcessKey;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobConnectionsTest {
    /** Sets the names of a shell and its child, prints the child's pid, and waits for the end of the input. */
    private static final String PARENT_AND_CHILD = """
            printf %s "$0" >/proc/$$/comm
            sh -c 'printf %s "$0" >/proc/$$/comm; echo $$; read line' "$1"
            exit 0
            """;

    @ParameterizedTest
    @CsvSource({
        "false, fulcrum-job, sleep, true",
        "false, fulcrum-jobwait, sleep, false",
        "true, fulcrum-run, fulcrum-relay, true",
        "true, fulcrum-run, fulcrum-waiter, false"
    })
    void jobEndsWithAnotherNodeUnlessItIsDetached(
            boolean isAtCaller, String parentName, String childName, boolean ends, @TempDir Path directory)
            throws IOException {
        Process parent = new ProcessBuilder("sh", "-c", PARENT_AND_CHILD, parentName, childName).start();
        try {
            int child = Integer.parseInt(parent.inputReader().readLine());
            JobConnections connections = new JobConnections("n1", directory);
            ProcessKey job = isAtCaller ? new ProcessKey("n2", 7) : new ProcessKey("n1", child);
            if (isAtCaller) {
                connections.addLauncher((int) parent.pid(), job);
            } else {
                connections.addJob((int) parent.pid(), "n2");
            }
            assertEquals(ends ? List.of(job) : List.of(), connections.jobsEndingWith("n2"));
            assertEquals(List.of(), connections.jobsEndingWith("n3"));
        } finally {
            parent.getOutputStream().close();
        }
    }
}
