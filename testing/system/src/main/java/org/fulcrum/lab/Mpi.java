package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The installations of MPI with which tests and benchmarks run jobs. Each is installed on its first use. */
public enum Mpi {
    /** Debian's Open MPI 4.1. */
    OPEN_MPI_4("Open MPI 4.1", List.of()),
    /** Open MPI 5 from conda-forge. */
    OPEN_MPI_5("Open MPI 5", List.of("openmpi=5", "mpi4py")),
    /** Debian's MPICH, which uses UCX. */
    MPICH("MPICH", List.of()),
    /** MPICH from conda-forge, for which an mpi4py exists. */
    NEW_MPICH("MPICH 4.3", List.of("mpich=4.3", "mpi4py")),
    /** MPICH from conda-forge that creates shared memory even for a single rank. */
    MPICH_5("MPICH 5.0", List.of("mpich=5.0"));

    private static final Path CACHE = Path.of("/var/cache/fulcrum-mpi");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // from List.of
    private final List<String> condaPackages;

    Mpi(String title, List<String> condaPackages) {
        this.title = title;
        this.condaPackages = condaPackages;
    }

    /** Returns false if this MPI needs micromamba, and this machine has none. */
    public boolean isAvailable() {
        return condaPackages.isEmpty() || Conda.isAvailable();
    }

    /** Returns the path of one of the commands mpirun, mpicc and python3. */
    public String command(String name) {
        if (condaPackages.isEmpty()) {
            return "/usr/bin/" + name + (name.equals("python3") ? "" : this == MPICH ? ".mpich" : ".openmpi");
        }
        return CACHE.resolve(word()).resolve("bin").resolve(name).toString();
    }

    /** Lets a lab run jobs of this MPI. Returns the directory with exchange, pingpong and corners, built for it. */
    public Path installIn(Lab lab) throws IOException {
        Path programs = lab.stateDirectory().resolve(word());
        if (Files.exists(programs)) {
            return programs;
        }
        if (!condaPackages.isEmpty()) {
            Conda.install(CACHE.resolve(word()), condaPackages);
        }
        if (this == OPEN_MPI_5) {
            Checkout.run(
                    "packaging/openmpi5.sh", lab.stateDirectory().resolve("bin").toString());
        }
        MpiPrograms.compileWith(command("mpicc"), word(), programs);
        return programs;
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return title;
    }
}
