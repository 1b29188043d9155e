package org.fulcrum.lab;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests Open MPI jobs whose ranks on other nodes are started with ssh, as outside of a lab. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("native-btl.openmpi")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SshTest {
    private static final int MOVES = 20;
    private static final long SEED = TestRun.seed();
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final MpiLab mpi;
    private final LabSsh ssh;

    SshTest(Lab lab) throws IOException {
        mpi = MpiLab.on(lab);
        ssh = new LabSsh(lab, NODES);
    }

    @AfterAll
    void endServers() {
        ssh.close();
    }

    private MpiJob startJob(String program, String... words) {
        List<String> sshOptions = List.of("--mca", "plm_rsh_agent", ssh.command());
        return mpi.startJob(
                NODES,
                program,
                Stream.concat(sshOptions.stream(), Stream.of(words)).toList());
    }

    @Test
    void ranksStartedWithSshCanBeMoved() {
        MpiJob job = startJob(
                "exchange", "--host", "n2,n3", "-n", "2", mpi.path("exchange"), "--messages", MpiLab.MANY_MESSAGES);
        mpi.until("both ranks are running", () -> job.ranks().size() == 2);
        job.moveRandomly(SEED, MOVES);
        MpiLab.assertFinishesCorrectly(job, 2);
    }
}
