package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.OpenFlags.R_OK;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.OpenFlags.X_OK;

import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;

/** A file that a batch system will open by its absolute path, with the rights of a job's user. */
public record FileOpening(String path, Mode mode) {
    /** How the file is opened. */
    public enum Mode {
        READ,
        /** Creates a missing file. */
        WRITE,
        /** Also creates missing directories. */
        WRITE_WITH_DIRECTORIES
    }

    /** Returns why the opening would fail. Creates nothing. */
    public Optional<String> obstacle(SystemCalls user) {
        String checked = path;
        long result = user.call(Nr.ACCESS, checked, mode == Mode.READ ? R_OK : W_OK);
        boolean mayCreate = mode != Mode.READ;
        while (result == -Errno.ENOENT && mayCreate && !checked.equals("/")) {
            checked = FileCalls.parent(checked);
            result = user.call(Nr.ACCESS, checked + "/", W_OK | X_OK);
            mayCreate = mode == Mode.WRITE_WITH_DIRECTORIES;
        }
        if (result == 0) {
            return Optional.empty();
        }
        String action = mode == Mode.READ ? "read " : "write to ";
        return Optional.of(
                result == -Errno.ENOENT || result == -Errno.ENOTDIR
                        ? checked + " does not exist"
                        : "the user cannot " + action + checked + " (" + Errno.name((int) -result) + ")");
    }
}
