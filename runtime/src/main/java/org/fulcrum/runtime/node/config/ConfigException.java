package org.fulcrum.runtime.node.config;

import java.nio.file.Path;

/** Reports a wrong configuration. The message names the file, the key, its value, and the allowed values. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Reports a value that is not allowed for its key. */
    ConfigException(Path file, String key, String value, String expected) {
        super(file + ": " + key + " = " + (value.isEmpty() ? "(missing)" : value) + ": must be " + expected);
    }

    /** Reports a problem that does not belong to one key, such as a file that cannot be read. */
    public ConfigException(Path file, String problem) {
        super(file + ": " + problem);
    }
}
