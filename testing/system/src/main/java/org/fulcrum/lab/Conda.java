package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Installs programs of conda-forge for tests. */
public final class Conda {
    private Conda() {}

    /** Returns whether this machine has micromamba. */
    public static boolean isAvailable() {
        return Checkout.tryRun("sh", "-c", "command -v micromamba").status() == 0;
    }

    /** Creates an environment, unless an earlier run has completed it. Returns its directory of programs. */
    public static Path install(Path prefix, List<String> packages) throws IOException {
        if (!Files.exists(prefix.resolve("complete"))) {
            String create = "rm -rf $0 && micromamba create -q -y -p $0 -c conda-forge \"$@\" && touch $0/complete";
            Checkout.run(Stream.concat(Stream.of("sh", "-c", create, prefix.toString()), packages.stream())
                    .toArray(String[]::new));
        }
        return prefix.resolve("bin");
    }
}
