package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** An ordinary user follows docs/users/jobs.md. */
@Tag("lab")
@Tag("runtime.cli")
@ExtendWith(SharedLab.class)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UserPageTest {
    @Test
    void commandsPrintWhatThePageShows(Lab lab) throws IOException {
        Instructions page = new Instructions("users/jobs.md");
        LabShell shell = new LabShell(lab, page);
        shell.writeProgram("job.sh", page.remaining().getFirst().output().orElseThrow());

        page.follow("Start a job", shell);
        shell.run("n1", false, "until [ -e /tmp/result ]; do sleep 0.05; done");
        page.follow("See where it runs", shell);
        page.follow("What changes when it moves", shell);
        shell.endSimulations();
        page.follow("Find its output, files and status", shell);

        shell.run("n1", false, "rm /tmp/result");
        assertEquals(List.of(), page.remaining());
    }
}
