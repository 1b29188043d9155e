package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;

/** A script that runs LAMMPS twice on two nodes, and compares the dump files. A test disturbs the second run. */
public final class LammpsDumps {
    /** A file from the start of the second run. */
    public static final String EARLY_DUMP = "disturbed/dump.100";

    /** A file from the middle of the second run. */
    public static final String LATER_DUMP = "disturbed/dump.1500";

    /** The output if all files are equal: their number, and how often the log has the last step. */
    public static final String OUTPUT = "33\n1";

    private LammpsDumps() {}

    /** Installs the input in a lab, and returns the script. */
    public static String script(Lab lab) throws IOException {
        return """
                set -e
                sed '/^run/i dump 1 all atom 100 dump.*\\ndump 2 all atom 100 all.dump' %s/melt.lammps >in
                melt() { mkdir $1; cd $1; mpirun --map-by node -n 2 lmp -in ../in -var cells 8 -var steps 3000 -screen none; cd ..; }
                melt undisturbed; melt disturbed; diff -r -x log.lammps undisturbed disturbed
                ls disturbed | wc -l; grep -c '^ *3000 ' disturbed/log.lammps
                """.formatted(Files.setPosixFilePermissions(
                Mpi.OPEN_MPI_4.installIn(lab), PosixFilePermissions.fromString("rwxr-xr-x")));
    }
}
