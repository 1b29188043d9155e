package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Open MPI programs that check their own results. {@code exchange} sends messages in all ways that MPI offers, and
 * checks each message. {@code corners} tests other things that MPI jobs do. {@code pingpong} measures latency and
 * bandwidth. {@code round_trips} measures the longest wait for an answer. The ranks of {@code solver} have uneven work.
 *
 * <p>{@code ep}, {@code cg} and {@code mg} compute with few, with frequent and with large messages. Each program ends
 * with status 0 only if all its results were correct. The same directory contains input files for Debian's {@code hpcc}
 * and {@code lmp}.
 */
public final class MpiPrograms {
    /** Files in the directory {@code programs/mpi} next to this class. */
    private static final List<String> SOURCES = List.of(
            "Makefile",
            "arguments.h",
            "clock.h",
            "random.h",
            "exchange.c",
            "traffic/end.c",
            "traffic/examine.c",
            "traffic/message.c",
            "traffic/message.h",
            "traffic/options.c",
            "traffic/options.h",
            "traffic/plan.c",
            "traffic/plan.h",
            "traffic/receive.c",
            "traffic/report.c",
            "traffic/rounds.c",
            "traffic/send.c",
            "traffic/worker.c",
            "traffic/worker.h",
            "pingpong.c",
            "round_trips.c",
            "corners.c",
            "solver.c",
            "ep.c",
            "kernel.f90",
            "cg.f90",
            "multigrid.f90",
            "mg.f90",
            "hpccinf.txt",
            "melt.lammps");

    private MpiPrograms() {}

    /**
     * Compiles all programs on this machine, once per JVM.
     *
     * @param directory directory for the programs and their sources, for example one that the nodes of a lab can read
     */
    public static void compile(Path directory) throws IOException {
        PreparedFiles.copy("mpi", sources -> make(sources, "all"), directory);
    }

    /** Like {@link #compile}, for exchange, pingpong and corners, and with the compiler of a certain MPI. */
    static void compileWith(String mpicc, String name, Path directory) throws IOException {
        // Otherwise the wrappers of conda-forge ask for the compiler of conda-forge. That of MPICH 5.0 sets no path
        // for its library.
        Path libraries = Path.of(mpicc, "../../lib").normalize();
        String compiler = "MPICC=OMPI_CC=gcc MPICH_CC=gcc LD_RUN_PATH=" + libraries + " " + mpicc;
        PreparedFiles.copy(name, sources -> make(sources, compiler, "exchange", "pingpong", "corners"), directory);
    }

    private static void make(Path directory, String... arguments) throws IOException {
        for (String name : SOURCES) {
            copy(name, directory.resolve(name));
        }
        PreparedFiles.run(Stream.concat(Stream.of("make", "-j2", "-C", directory.toString()), Stream.of(arguments))
                .toList());
    }

    private static void copy(String name, Path to) throws IOException {
        try (InputStream in = Objects.requireNonNull(MpiPrograms.class.getResourceAsStream("programs/mpi/" + name))) {
            Files.createDirectories(Objects.requireNonNull(to.getParent()));
            Files.copy(in, to);
        }
    }
}
