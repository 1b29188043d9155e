package org.fulcrum.bench.result;

import static java.util.Map.entry;

import java.util.Map;

/** The results that have a goal. All other results only guard against regressions, with {@code --against}. */
final class Goals {
    /** The max ratio to the baseline, by the name of a measurement. */
    static final Map<String, Double> MAX_RATIOS = Map.ofEntries(
            // The figures of the README
            entry("time until the last node is back", 0.2),
            entry("run time of a batch job", 1.01),
            entry("pause, 1 GiB that changes at 100 MB/s", 0.06),
            entry("hibernation of 1 GiB", 1.2),
            entry("job short of memory, it moves", 0.625),
            // The tables of the paper
            entry("20 steps of LAMMPS with all ranks away", 1.02),
            entry("small rank, whole migration", 0.5),
            entry("large rank, whole migration", 1.5),
            entry("uneven job, 6 per core", 1.05),
            // Load balancing of MPI jobs
            entry("LAMMPS with an uneven domain", 0.85),
            // Containers
            entry("pause in Apptainer, less one mount", 2.0),
            entry("later checkpoint of a job in Apptainer", 1.3),
            // Protected jobs between their checkpoints
            entry("computing, protected", 1.01),
            entry("random reads, protected", 1.1),
            entry("a new SQLite database, protected", 1.5),
            entry("unpacking 5,000 files, protected", 2.0),
            entry("one SELECT in a database of 40 MB, protected", 2.0),
            // Protected multi-node jobs
            entry("LAMMPS on two nodes, protected", 1.02),
            entry("pause of two parts with 1 GiB each", 2.5),
            entry("from the end of the lease to two running parts of 1 GiB", 1.5));

    private Goals() {}
}
