package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.OutsideServer;
import org.fulcrum.lab.Waits;
import org.fulcrum.manual.KindOfJob;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each kind of job that hibernates also resumes, wherever its program, directory and image lie. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
class PlacesOfFilesTest extends ProtectedJobLab {
    private static final String PAUSE = ": >$shared/ready; until [ -e $shared/go ]; do sleep 0.05; done";

    /** Keeps a file of its working directory open, and runs its program again after the pause. Has no single quotes. */
    private static final String WORK =
            "echo before >data; exec 8<data; " + PAUSE + "; echo after >>data; $BASH -c \"cat <&8\"";

    private final OutsideServer server;
    private int count;

    /** Where a file can lie. */
    enum Place {
        SHARED,
        TMP,
        MEMORY,
        /** A local disk outside the scratch directories. Fulcrum may refuse a job that uses it. */
        LOCAL
    }

    /** The forms of an image. An administrator provides each before the job starts. */
    enum Image {
        FILE("image.sif", ""),
        SANDBOX("sandbox", ""),
        /** Apptainer unpacks the file into a sandbox beside it, as it does on a node without FUSE. */
        UNPACKED("image.sif", "--unsquash");

        private final String name;
        private final String option;

        Image(String name, String option) {
            this.name = name;
            this.option = option;
        }
    }

    PlacesOfFilesTest() throws IOException {
        super("t-places");
        server = OutsideServer.start(lab);
        Files.createDirectory(lab.stateDirectory().resolve("local"));
        for (String node : lab.nodes()) {
            lab.exec(node, "mount", "-t", "tmpfs", "local", lab.stateDirectory() + "/local")
                    .requireSuccess();
        }
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    /** Each pair of places occurs with one kind, and each kind has its program and its directory in each place. */
    static Stream<Arguments> programs() {
        List<KindOfJob> kinds = Stream.of(KindOfJob.values())
                .filter(kind -> kind != KindOfJob.CONTAINER
                        && kind.cell(KindOfJob.Ability.HIBERNATION).isPossible())
                .toList();
        List<Place> places = List.of(Place.values());
        return kinds.stream()
                .flatMap(kind -> places.stream()
                        .map(program -> Arguments.of(
                                kind,
                                program,
                                places.get((places.indexOf(program) + kinds.indexOf(kind)) % places.size()))));
    }

    static Stream<Arguments> images() {
        return Stream.of(Image.values())
                .flatMap(image -> Stream.of(Place.values())
                        .flatMap(place -> Stream.of(
                                Arguments.of(image, place, Place.SHARED, ""),
                                Arguments.of(
                                        image,
                                        place,
                                        place == Place.TMP ? Place.MEMORY : Place.TMP,
                                        " --protect 1h"))));
    }

    /** Returns a new directory of root on n1, in which all users may create files. */
    private String createDirectory(Place place) {
        String parent = switch (place) {
            case SHARED -> lab.stateDirectory().toString();
            case TMP -> "/tmp";
            case MEMORY -> "/dev/shm";
            case LOCAL -> lab.stateDirectory() + "/local";
        };
        count++;
        String path = parent + "/place" + count;
        lab.exec("n1", "mkdir", "-m", "777", path).requireSuccess();
        return path;
    }

    @ParameterizedTest
    @MethodSource("programs")
    void programResumes(KindOfJob kind, Place program, Place directory) throws IOException {
        String shell = createDirectory(program) + "/bash";
        String prelude = switch (kind) {
            case ONE_NODE, PIPE -> "";
            case CONNECTION -> "exec 7<>/dev/tcp/$HOST/$PORT; printf 'licence %s\\ngranted\\n' $PWD >&7; read -r <&7; ";
            case JOB_NETWORK ->
                "read -r -u 7 7< <(ssh -n n2 \"cd $PWD; echo; until [ -e go ]; do sleep 0.05; done\"); ";
            default -> throw new IllegalArgumentException("the test has no script for " + kind);
        };
        try (ScriptJob job = new ScriptJob(
                lab,
                kind == KindOfJob.JOB_NETWORK ? "--nodes n1,n2" : "here",
                server.setup() + (kind == KindOfJob.PIPE ? "$JOB 2>&1 >out | cat >errors" : "exec $JOB >out 2>errors"),
                prelude
                        + "export shared=$PWD; cp /usr/bin/bash %1$s; cd %2$s; %1$s -c '%3$s'; exit"
                                .formatted(shell, createDirectory(directory), WORK))) {
            assertResumes(job, kind, program == Place.LOCAL || directory == Place.LOCAL);
        }
    }

    @EnabledIf(
            value = "org.fulcrum.lab.Apptainer#isAvailable",
            disabledReason = "Apptainer requires micromamba and FUSE")
    @ParameterizedTest
    @MethodSource("images")
    void containerResumes(Image image, Place place, Place directory, String options) throws IOException {
        Apptainer.installIn(lab);
        String images = createDirectory(place);
        lab.exec("n1", "cp", "-a", Apptainer.IMAGES + "/" + image.name, images).requireSuccess();
        try (ScriptJob job = new ScriptJob(
                lab,
                "here" + options,
                "exec $JOB >out 2>errors",
                Apptainer.SETUP
                        + "APPTAINER_TMPDIR=%1$s apptainer exec %2$s --no-home --bind $PWD:/data,%3$s:/mnt --pwd /mnt --env shared=/data %1$s/%4$s bash -c '%5$s'; exit"
                                .formatted(images, image.option, createDirectory(directory), image.name, WORK))) {
            assertResumes(job, KindOfJob.CONTAINER, place == Place.LOCAL);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mkdir d; cd d | chmod 0 . | may not enter again",
                "cd $(mktemp -d) | chmod 0 . | chmod u+x",
                "mkfifo pipe; exec 7<>pipe | chmod 400 pipe | may not read and write",
                "true | chmod 644 $BASH | no longer executable"
            })
    void jobThatHasLostAPermissionKeepsRunning(String start, String change, String cause) throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "export shared=$PWD; cp /usr/bin/bash .; " + start + "; $shared/bash -c '" + change + "; " + PAUSE
                        + "'; exit")) {
            assertStays(job, cause);
        }
    }

    @EnabledIf(
            value = "org.fulcrum.lab.Apptainer#isAvailable",
            disabledReason = "Apptainer requires micromamba and FUSE")
    @ParameterizedTest
    @ValueSource(strings = {"rm $0", "echo other >$0.new; mv $0.new $0"})
    void containerWhoseSandboxHasLostAnOpenFileKeepsRunning(String change) throws IOException {
        Apptainer.installIn(lab);
        try (ScriptJob job = new ScriptJob(
                lab,
                Apptainer.SETUP
                        + "cp -a $IMAGES/sandbox .; apptainer exec --no-home --bind $PWD:/data --env shared=/data sandbox bash -c 'exec 7</opt/numbers; "
                        + PAUSE + "'; exit")) {
            lab.exec("n1", "sh", "-c", change, job.file("sandbox/opt/numbers").toString())
                    .requireSuccess();
            assertStays(job, "removed or replaced in its sandbox");
        }
    }

    private static void assertStays(ScriptJob job, String cause) throws IOException {
        assertContains(cause, job.order("hibernate").errors());
        assertEquals(0, job.finish().status(), () -> job.text("out"));
    }

    private void assertResumes(ScriptJob job, KindOfJob kind, boolean usesLocalDisk) throws IOException {
        String[] options =
                kind.cell(KindOfJob.Ability.HIBERNATION).option().stream().toArray(String[]::new);
        // The second image comes from a job that has private scratch directories already.
        for (String node : usesLocalDisk ? List.of("n1", "n1") : List.of("n2", "n1")) {
            Lab.CommandResult stored = Waits.untilNotBusy(ScriptJob.TIMEOUT, () -> job.order("hibernate", options));
            assertTrue(stored.status() == 0 || usesLocalDisk, stored::errors);
            if (stored.status() == 0) {
                job.awaitState("stored");
                job.order("resume", node).requireSuccess();
            }
        }
        job.resume();
        assertEquals(0, job.order("wait").status(), () -> job.text("errors"));
        assertEquals("before\nafter", job.text("out"));
    }
}
