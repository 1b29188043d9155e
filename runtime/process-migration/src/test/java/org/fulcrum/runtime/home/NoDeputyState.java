package org.fulcrum.runtime.home;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;
import org.fulcrum.runtime.linux.files.FileHashes;

/** Creates the state of a deputy that stands for the process of the test. */
final class NoDeputyState {
    private NoDeputyState() {}

    /** States with the same directory share their stored results, as a runtime and its successor do. */
    static DeputyState of(Deputy deputy, Path directory, FileHashes hashes) throws IOException {
        return DeputyState.of(
                deputy,
                Map.of(),
                new ResultStore(directory.resolve("results"), 1),
                new FileServices(hashes, _ -> false, _ -> {}),
                new SettingsWatch(deputy.mirrors().pid()));
    }
}
