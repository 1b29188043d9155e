package org.fulcrum.runtime.job.examination;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.FileIdentity;

/** The destination of a job, as the examination of the job's files sees it. */
public interface FileTarget {
    /** Returns which files the destination has too. The agent has the rights and the mounts of the job. */
    Sharing sharing(UserAgent agent);

    /** Compares files with those of the same paths at the destination. */
    default List<FileIdentity.Match> compare(List<FileIdentity> files) throws IOException {
        return Collections.nCopies(files.size(), FileIdentity.Match.DIFFERENT);
    }

    /** Returns the free room in those of the directories that the destination has; empty if it is not known yet. */
    default Optional<List<FileCalls.Room>> roomIn(List<String> scratchDirectories) throws IOException {
        return Optional.empty();
    }

    /** Returns whether the job stays frozen so long that its programs may be replaced, and its caller may be gone. */
    default boolean isStorage() {
        return false;
    }

    /** Returns whether the job continues on this node, and needs the image only after a crash. */
    default boolean staysOnNode() {
        return false;
    }

    /** Returns whether an earlier checkpoint protects the job well enough to wait for a better moment. */
    default boolean canWait() {
        return false;
    }

    /** Returns whether the job is judged as if it had been protected from its start. */
    default boolean assumesGuard() {
        return false;
    }

    /** Returns a destination that is not chosen yet. It shares all files, except the usual scratch directories. */
    static FileTarget unknown(List<String> scratchDirectories) {
        return _ -> Sharing.by(path -> path.equals("/var/tmp") || !scratchDirectories.contains(path));
    }
}
