package org.fulcrum.runtime.node.config;

import java.nio.file.Path;

/** Reports a wrong configuration. The message has the form {@code FILE:LINE: KEY: what is wrong; what is allowed}. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Reports a problem in a line. */
    ConfigException(Path file, int line, String problem) {
        super(file + ":" + line + ": " + problem);
    }

    /** Reports a problem that does not belong to one key, such as a file that cannot be read. */
    public ConfigException(Path file, String problem) {
        super(file + ": " + problem);
    }
}
