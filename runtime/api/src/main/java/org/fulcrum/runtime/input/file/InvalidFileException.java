package org.fulcrum.runtime.input.file;

import java.nio.file.Path;

/** Reports a wrong file. The message has the form {@code FILE:LINE: KEY: what is wrong; what is allowed}. */
public final class InvalidFileException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Reports a problem in a line. */
    public InvalidFileException(Path file, int line, String problem) {
        super(file + ":" + line + ": " + problem);
    }

    /** Reports a problem that does not belong to one line, such as a file that cannot be read. */
    public InvalidFileException(Path file, String problem) {
        super(file + ": " + problem);
    }
}
