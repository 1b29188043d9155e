package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Knows which files a job finds again at its destination. */
public interface Sharing {
    /** How much of a file both sides have in common. */
    enum Level {
        NONE,
        FILES,
        LOCKS
    }

    /** Returns the level of a directory. */
    Level ofDirectory(String path);

    /** Returns the level of a file that is no directory. */
    Level ofFile(String path, FileStatus status);

    /** Returns the level of any file. */
    default Level of(String path, FileStatus status) {
        return status.type() == S_IFDIR ? ofDirectory(path) : ofFile(path, status);
    }

    /** Names the directories in which the job would notice a new file. */
    default void avoid(Set<String> watchedDirectories) {}

    /**
     * Guesses without another node. The file systems of networks count as shared, and so do those on some devices. A
     * reboot may empty /tmp, even if it is on such a device.
     */
    static Sharing guess(UserAgent agent, Set<Long> sharedDevices) {
        return by(path -> FileCalls.isOnNetwork(agent, path)
                || !FileCalls.isIn(path, "/tmp")
                        && FileStatus.of(agent, path)
                                .filter(status -> sharedDevices.contains(status.device()))
                                .isPresent());
    }

    /** Returns the answers that follow from a rule for paths. */
    static Sharing by(Predicate<String> isShared) {
        return new Sharing() {
            @Override
            public Level ofDirectory(String path) {
                return isShared.test(path) ? Level.LOCKS : Level.NONE;
            }

            @Override
            public Level ofFile(String path, FileStatus status) {
                return ofDirectory(path);
            }
        };
    }
}
