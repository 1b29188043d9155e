package org.fulcrum.bench.criu;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;

/**
 * The times of one dump and restore of a program with 1 GiB by CRIU.
 *
 * @param pauseSeconds time of the dump, during which the program is frozen
 * @param writeSeconds time until the image is on the disk
 * @param restoreSeconds time of the restore from an image that is not cached
 */
public record CriuRun(double pauseSeconds, double writeSeconds, double restoreSeconds) {
    /** The name of the baseline in the results. */
    public static final String NAME = "CRIU";

    /** Runs CRIU once, with its image below a directory. */
    public static CriuRun measure(Path directory) {
        double[] seconds = Stream.of(Checkout.run("testing/bench/criu.sh", directory.toString())
                        .split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
        return new CriuRun(seconds[0], seconds[1], seconds[2]);
    }
}
