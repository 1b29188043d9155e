package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.OutsideServer;
import org.fulcrum.lab.Waits;
import org.fulcrum.manual.KindOfJob;
import org.fulcrum.manual.KindOfJob.Ability;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cells of the manual's table of job kinds, except for those that need Slurm. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
class KindsOfJobsTest extends ProtectedJobLab {
    private final OutsideServer server;

    KindsOfJobsTest() throws IOException {
        super("t-kinds");
        server = OutsideServer.start(lab);
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    static Stream<KindOfJob> kinds() {
        return Stream.of(KindOfJob.values()).filter(kind -> kind != KindOfJob.NO_JOB_NETWORK);
    }

    /** Returns a job that has made its first step. */
    private ScriptJob start(KindOfJob kind, String options) throws IOException {
        ScriptJob job = new ScriptJob(
                lab,
                (kind == KindOfJob.JOB_NETWORK ? "--nodes n1,n2" : "here") + options,
                server.setup() + (kind == KindOfJob.PIPE ? "$JOB 2>&1 >out | cat >errors" : "exec $JOB >out 2>errors"),
                scriptOf(kind));
        step(job, 1);
        return job;
    }

    private String scriptOf(KindOfJob kind) throws IOException {
        return switch (kind) {
            case ONE_NODE, PIPE -> SCRIPT;
            case CONTAINER -> {
                assumeTrue(Apptainer.isAvailable(), "Apptainer requires micromamba and FUSE");
                Apptainer.installIn(lab);
                yield Apptainer.SETUP + "apptainer exec --no-home --bind $PWD:/data --pwd /data $IMAGES/image.sif"
                        + " bash -c '" + SCRIPT + "'; exit $?";
            }
            case CONNECTION ->
                "exec 7<>/dev/tcp/$HOST/$PORT; printf 'licence %s\\ngranted\\n' $PWD >&7; read -r <&7; " + SCRIPT;
            case JOB_NETWORK ->
                "read -r -u 7 7< <(ssh -n n2 \"cd $PWD; echo; until [ -e go ]; do sleep 0.05; done\"); " + SCRIPT;
            case GPU -> "exec 7<" + createDevice() + "; " + SCRIPT;
            case NO_JOB_NETWORK -> throw new IllegalArgumentException("this kind needs Slurm");
        };
    }

    /** The lab has no GPU. The driver of tunnels stands in, because it also keeps a state per descriptor. */
    private String createDevice() {
        String path = lab.stateDirectory() + "/gpu";
        lab.exec("n1", "sh", "-c", "[ -e $0 ] || mknod -m 666 $0 c 10 200", path)
                .requireSuccess();
        return path;
    }

    private Lab.CommandResult order(List<String> words) {
        return Waits.untilNotBusy(
                ScriptJob.TIMEOUT, () -> lab.exec("n3", ScriptJob.TIMEOUT, words.toArray(String[]::new)));
    }

    /** Checks that a command has the result that a cell promises. Returns whether it has succeeded. */
    private boolean assertResult(KindOfJob.Cell cell, String... words) {
        List<String> command = new ArrayList<>(List.of(words));
        command.addFirst("fulcrum");
        cell.option().ifPresent(option -> {
            assertNotEquals(0, order(command).status(), "the command works without " + option);
            command.add(option);
        });
        Lab.CommandResult result = order(command);
        assertEquals(cell.isPossible(), result.status() == 0, result.text() + result.errors());
        return cell.isPossible();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void migrationIsAsTheManualSays(KindOfJob kind) throws IOException {
        try (ScriptJob job = start(kind, "")) {
            String moved = job.id() + (kind == KindOfJob.JOB_NETWORK ? "/n1" : "");
            boolean hasMoved = assertResult(kind.cell(Ability.MIGRATION), "migrate", "--job", moved, "n3");
            step(job, 2);
            assertRanOnce(job);
            assertEquals(hasMoved ? "n3" : "n1", job.home());
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void hibernationIsAsTheManualSays(KindOfJob kind) throws IOException {
        try (ScriptJob job = start(kind, "")) {
            if (assertResult(kind.cell(Ability.HIBERNATION), "hibernate", job.id())) {
                job.awaitState("stored");
                job.order("resume").requireSuccess();
            }
            step(job, 2);
            assertRanOnce(job);
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void protectionIsAsTheManualSays(KindOfJob kind) throws IOException {
        try (ScriptJob job = start(kind, " --protect 1h")) {
            KindOfJob.Cell cell = kind.cell(Ability.PROTECTION);
            if (cell.isPossible()) {
                awaitProtected(job, 0);
            }
            boolean hasCheckpoint = assertResult(cell, "checkpoint", job.id());
            step(job, 2);
            if (hasCheckpoint) {
                long epoch = row(job).get("epoch").getAsLong();
                lab.exec("n1", "pkill", "-KILL", "--oldest", "--exact", "fulcrum-keeper")
                        .requireSuccess();
                awaitProtected(job, epoch + 1);
            }
            assertRanOnce(job);
        }
    }
}
