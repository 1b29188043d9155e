package org.fulcrum.runtime.cli.setup;

import java.io.PrintWriter;
import java.nio.file.Path;

/** Runs a node until the process is stopped. */
@FunctionalInterface
public interface NodeRunner {
    /**
     * The options of the verb {@code node}.
     *
     * @param config path of the configuration file
     * @param check whether to check the requirements of a node without starting the node
     */
    record NodeOptions(Path config, boolean check) {}

    /** Runs or checks a node and returns the exit status. Prints an error to {@code err} as one line. */
    int run(NodeOptions wanted, PrintWriter out, PrintWriter err);
}
