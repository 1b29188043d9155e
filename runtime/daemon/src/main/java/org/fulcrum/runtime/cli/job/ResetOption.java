package org.fulcrum.runtime.cli.job;

import picocli.CommandLine.Option;

/** The option {@code --reset-connections} of the commands that move jobs. */
public final class ResetOption {
    @Option(names = "--reset-connections", description = "Reset a job's connections to servers; it must reconnect.")
    private boolean isSet;

    public boolean isSet() {
        return isSet;
    }
}
