package org.fulcrum.openmpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.testing.NativeCode;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what fulcrum-mpirun does for the mpirun of each MPI. A script that prints its arguments plays the mpirun. */
@Sanitized
class RecognitionTest {
    private static final String HYDRA = "HYDRA build details:";

    private final Path directory;
    private final Path launcher;

    /** Copies the launchers, because a build has components only for the Open MPI of its system. */
    RecognitionTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        launcher = Files.copy(NativeCode.program("fulcrum-mpirun"), directory.resolve("fulcrum-mpirun"));
        Files.copy(NativeCode.program("fulcrum-run"), directory.resolve("fulcrum-run"));
        Files.createDirectory(directory.resolve("openmpi"));
    }

    private Mpirun.Run run(String version, String arguments, String... variables)
            throws IOException, InterruptedException {
        Path mpirun = Files.writeString(directory.resolve("mpirun"), """
                #!/bin/sh
                if [ "$1" = --version ]; then echo '%s'; else echo "$OMPI_MCA_odls$UCX_TLS: $*"; fi
                """.formatted(version));
        Files.setPosixFilePermissions(mpirun, PosixFilePermissions.fromString("rwx------"));
        List<String> command = new ArrayList<>(List.of("env", "-i", "PATH=" + directory));
        command.addAll(List.of(variables));
        command.add(launcher.toString());
        command.addAll(List.of(arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Mpirun.Run(process.waitFor(), output.strip(), errors.strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpirun (Open MPI) 4.1.4", "mpiexec (OpenRTE) 4.1.1"})
    void openMpi4GetsItsComponentsAndUnchangedArguments(String version) throws Exception {
        assertEquals(new Mpirun.Run(0, "fulcrum,default: -n 2 ring", ""), run(version, "--best -n 2 ring"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Intel(R) MPI Library for Linux* OS, Version 2021.17", "mpirun (Open MPI) 3.1.6", "aprun 6"})
    void otherMpiIsRefusedInOneSentence(String version) throws Exception {
        String sentence = "fulcrum-mpirun: mpirun is \"%s\", but Fulcrum supports Open MPI 4.1 and 5.0, and MPICH"
                .formatted(version);
        assertEquals(new Mpirun.Run(126, "", sentence), run(version, "-n 2 ring"));
    }

    @Test
    void componentPathOfTheEnvironmentIsExtendedOnce() throws Exception {
        String foreign = "OMPI_MCA_mca_base_component_path=/usr/lib/pmix";
        String extended = foreign + ":"
                + Files.createDirectory(directory.resolve("openmpi5")).toRealPath();
        for (String variable : List.of(foreign, extended)) {
            Mpirun.Run run = run("", "--rank --mpi=openmpi5 --settings", variable);
            assertTrue(run.lines().contains(extended), run::toString);
        }
    }

    @Test
    void optionOverridesTheRecognition() throws Exception {
        assertTrue(run("aprun 6", "--mpi=mpich -n 2 ring").output().startsWith("tcp,self: "));
        assertEquals(2, run(HYDRA, "--mpi=cray -n 2 ring").status());
    }

    @ParameterizedTest
    @CsvSource({
        "-n 2 ring -n 3, -n 2 @ ring -n 3",
        "-l -genv A 1 -env B=2 -np=2 ring, -l -genv A 1 -env B=2 -np=2 @ ring",
        "--prepend-rank ring : -n 1 -wdir /tmp leader x, --prepend-rank @ ring : -n 1 -wdir /tmp @ leader x",
        "-profile -hybrid-hosts -report-bindings ring, -profile -hybrid-hosts -report-bindings @ ring",
        "-n, -n"
    })
    void eachProgramOfMpichStartsAsARank(String arguments, String changed) throws Exception {
        String prefix = launcher.toRealPath() + " --rank --mpi=mpich --no-auto";
        assertEquals(
                new Mpirun.Run(0, "tcp,self: " + changed.replace("@", prefix), ""),
                run(HYDRA, "--no-auto " + arguments));
    }
}
