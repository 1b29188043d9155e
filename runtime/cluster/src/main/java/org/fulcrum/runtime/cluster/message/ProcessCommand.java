package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.security.Caller;

/** The command line of a process, with the pid and the owner on its home node. */
public record ProcessCommand(int pid, int uid, String line) {
    /** Returns the command of a reported process. */
    public static ProcessCommand of(HomeReport home) {
        return new ProcessCommand(home.pid(), home.uid(), home.command());
    }

    /** Returns this command with only the first word of its line. */
    public ProcessCommand withoutArguments() {
        return new ProcessCommand(pid, uid, line.split(" ", 2)[0]);
    }

    /** Returns the part of this command that a caller may see. */
    public ProcessCommand visibleTo(Caller caller) {
        return caller.seesArgumentsOf(uid) ? this : withoutArguments();
    }
}
