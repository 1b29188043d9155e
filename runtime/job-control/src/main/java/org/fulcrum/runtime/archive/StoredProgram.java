package org.fulcrum.runtime.archive;

import java.util.Optional;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.member.membership.Visibility;
import org.jspecify.annotations.Nullable;

/**
 * A program in an event or a loss. The names of the components are the keys of the stored formats.
 *
 * @param job null if the program has no job; release 0.2 omits this key
 */
record StoredProgram(
        String home,
        int pid,
        int uid,
        String user,
        String command,
        @Nullable JobLabel job) {
    /** User id of a guest from another site. No reader has this id. */
    static final int FOREIGN_UID = -2;

    StoredProgram {
        PackedJson.requireFields(new ProcessKey(home, pid), user, command);
    }

    StoredProgram(String home, int pid, int uid, String user, String command) {
        this(home, pid, uid, user, command, null);
    }

    /** Returns whether the program belongs to a job that restarts after the crash of its home. */
    boolean isProtected() {
        return job != null && job.isProtected();
    }

    ProcessKey key() {
        return new ProcessKey(home, pid);
    }

    /** Returns this program with texts that are short enough for any message. */
    StoredProgram shortened(int maxChars) {
        return new StoredProgram(
                home,
                pid,
                uid,
                user,
                PlainText.shortened(command, maxChars),
                job == null
                        ? null
                        : new JobLabel(
                                job.id(),
                                job.slurmId(),
                                PlainText.shortened(job.name(), maxChars),
                                PlainText.shortened(job.command(), maxChars),
                                job.uid(),
                                job.user(),
                                job.firstPid(),
                                job.isProtected()));
    }

    Optional<StoredProgram> visibleTo(Visibility view) {
        return view.seesProgramsOf(uid)
                ? Optional.of(new StoredProgram(
                        home, pid, uid, user, view.command(uid, command), job == null ? null : job.visibleTo(view)))
                : Optional.empty();
    }
}
