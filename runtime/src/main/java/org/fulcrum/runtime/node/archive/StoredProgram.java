package org.fulcrum.runtime.node.archive;

import java.util.Optional;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.node.membership.Visibility;

/** A program in an event or a loss. The names of the components are the keys of the stored formats. */
record StoredProgram(String home, int pid, int uid, String user, String command) {

    /** User id of a guest from another site. No reader has this id. */
    static final int FOREIGN_UID = -2;

    StoredProgram {
        PackedJson.requireFields(new ProcessKey(home, pid), user, command);
    }

    static StoredProgram of(String home, HomeReport report) {
        return new StoredProgram(home, report.pid(), report.uid(), report.user(), report.command());
    }

    ProcessKey key() {
        return new ProcessKey(home, pid);
    }

    StoredProgram withCommand(String line) {
        return new StoredProgram(home, pid, uid, user, line);
    }

    Optional<StoredProgram> visibleTo(Visibility view) {
        return view.seesProgramsOf(uid) ? Optional.of(withCommand(view.command(uid, command))) : Optional.empty();
    }
}
