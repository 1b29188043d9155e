package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.StringJoiner;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;

/**
 * Moves {@code shared_files.py} between n1 and n2, which have a network file system at {@code /mnt}. Each third move is
 * a hibernation there.
 */
final class SharedFilesJob {
    /** The job's directory is closed to other users, and contains the job's output. */
    private static final String CALL = """
            export CONTROL=$PWD; mkdir -m 700 /mnt/job; cp job.sh /mnt/job; cd /mnt/job; \
            $JOB >out 2>&1; status=$?; cp out $CONTROL; exit $status""";

    static final String STORE = GlusterVolume.STORE;

    private SharedFilesJob() {}

    static void assertRightResults(Lab lab, int moves) throws IOException {
        Path program = lab.stateDirectory().resolve("shared_files.py");
        try (InputStream text = Objects.requireNonNull(SharedFilesJob.class.getResourceAsStream("shared_files.py"))) {
            Files.copy(text, program);
        }
        lab.exec("n1", "mkdir", "-p", "-m", "1777", "/mnt/store").requireSuccess();
        StringJoiner visits = new StringJoiner("\n");
        try (ScriptJob job = new ScriptJob(lab, CALL, "exec /usr/bin/python3 " + program + " $CONTROL " + moves)) {
            for (int visit = 0; visit < moves; visit++) {
                job.await(visit == 0 ? "ready" : "ready" + visit);
                String target = visit % 2 == 0 ? "n2" : "n1";
                if (visit % 3 == 1) {
                    lab.exec("n1", "fulcrum", "hibernate", job.id()).requireSuccess();
                    lab.exec("n1", "fulcrum", "resume", job.id(), target).requireSuccess();
                } else {
                    // The first migration between emulated machines can take longer than ScriptJob.TIMEOUT.
                    lab.exec("n3", "fulcrum", "migrate", job.id(), target).requireSuccess();
                }
                visits.add((visit % 2 == 0 ? "n1" : "n2") + visit);
            }
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals(visits.toString(), job.text("out"));
        }
    }
}
