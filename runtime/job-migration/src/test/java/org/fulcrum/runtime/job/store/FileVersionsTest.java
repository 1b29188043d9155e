package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the files of a stored job. Needs root, but no node. */
@Tag("lab")
class FileVersionsTest {
    private static final String FILES =
            "mkdir run; echo old | tee script >data; touch -d 2020-01-01 lock; printf 'SQLite format 3\\0..\\1' | tee db >locked";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run | touch run/new | nothing
            run | mv run first; mkdir run | refusal
            run | mv run first; ln -s first run | nothing
            script | sed -i s/old/newer/ script | warning
            script | rm script | warning
            script | echo more >>script | refusal
            data | sed -i s/old/newer/ data | refusal
            data | cp -p data copy; mv copy data | nothing
            lock | touch lock | nothing
            db | echo rows >>db | warning
            db | cp -p db copy; mv copy db | refusal
            locked | echo rows >>locked | refusal
            """)
    void changeIsRefusedUnlessTheJobCanBearIt(String name, String change, String expected, @TempDir Path base)
            throws IOException, InterruptedException {
        try (UserAgent agent = startAgent()) {
            String path = base.resolve(name).toString();
            run(base, FILES);
            FileVersions stored = FileVersions.of(
                    agent,
                    List.of(new FileVersions.Use(path, false, name.equals("locked"), name.equals("script"), false)));
            run(base, change);

            List<Reason> reasons;
            try {
                reasons = stored.check(agent, false, _ -> false);
                assertEquals(expected, reasons.isEmpty() ? "nothing" : "warning");
            } catch (JobRefused refusal) {
                reasons = List.of(refusal.reason());
                assertEquals("refusal", expected, refusal::toString);
            }
            assertTrue(reasons.stream().allMatch(reason -> reason.text().contains(path)), reasons::toString);
        }
    }

    @Test
    void imageWithAChangeInItsMiddleIsRefusedEvenWithForce(@TempDir Path base)
            throws IOException, InterruptedException {
        try (UserAgent agent = startAgent()) {
            run(base, "truncate -s 1M image; touch -d 2020-01-01T00:00:00Z image");
            FileVersions stored = FileVersions.of(
                    agent, List.of(new FileVersions.Use(base.resolve("image").toString(), false, false, false, true)));
            assertEquals(List.of(), stored.check(agent, true, _ -> false));
            run(base, "printf x | dd of=image bs=512K seek=1 conv=notrunc status=none");

            String refusal = assertThrows(JobRefused.class, () -> stored.check(agent, true, _ -> false))
                    .reason()
                    .text();

            assertTrue(refusal.contains("image (of 2020-01-01T00:00:00Z)"), refusal);
        }
    }

    private static UserAgent startAgent() throws IOException {
        Agent.Programs programs =
                Agent.Programs.unpack(Path.of("target", "file-versions").toAbsolutePath());
        return new UserAgent(Agent.start(programs), new JobUser(0, 0, List.of()), 0);
    }

    private static void run(Path directory, String script) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor());
    }
}
