package org.fulcrum.lab.mpi;

/** A script whose processes on n1 and n2 add to one counter under a file lock. */
public final class LockedCounter {
    /** The output of the script if no update was lost. */
    public static final String RIGHT = "0 lost";

    /**
     * The process on the holder's node reads the counter under its lock, and keeps the lock until the file {@code go}
     * exists. The other process wants an exclusive lock all that time, and adds 1 when it has got it.
     */
    private static final String SCRIPT = """
            cat >count.py <<'END'
            import fcntl, os, struct, sys, time
            role, kind, waits = sys.argv[1:]
            def lock(file, is_shared, blocks):
                if kind == 'ofd':
                    wanted = struct.pack('hhqqi4x', fcntl.F_RDLCK if is_shared else fcntl.F_WRLCK, 0, 0, 0, 0)
                    fcntl.fcntl(file, fcntl.F_OFD_SETLKW if blocks else fcntl.F_OFD_SETLK, wanted)
                else:
                    how = (fcntl.LOCK_SH if is_shared else fcntl.LOCK_EX) | (0 if blocks else fcntl.LOCK_NB)
                    (fcntl.flock if kind == 'flock' else fcntl.lockf)(file, how)
            def await_file(name):
                while not os.path.exists(name): time.sleep(0.02)
            own = os.open('own', os.O_RDONLY)
            if os.path.exists('both'): fcntl.flock(own, fcntl.LOCK_SH)
            if role != 'waiter':
                counter = os.open('counter', os.O_RDWR); lock(counter, role == 'reader', True)
                value = int(os.pread(counter, 9, 0)); open('locked', 'w').close(); await_file('go')
            else:
                await_file('locked'); open('ready', 'w').close()
                while True:
                    counter = os.open('counter', os.O_RDWR)
                    try: lock(counter, False, waits == 'blocks'); break
                    except OSError: os.close(counter); time.sleep(0.001)
                value = int(os.pread(counter, 9, 0))
            os.pwrite(counter, b'%9d' % (value + 1), 0)
            END
            echo 0 >counter; touch own
            for node in n1 n2; do
              ssh $node "cd $PWD; python3 count.py $([ $node = $holder ] && echo $role || echo waiter) $kind $waits" &
            done
            wait; echo $((2 - $(cat counter))) lost
            """;

    private LockedCounter() {}

    /**
     * Returns the script, which creates the file {@code ready}.
     *
     * @param role {@code writer}, or {@code reader} for a shared lock
     * @param kind {@code posix}, {@code ofd} or {@code flock}
     * @param waits {@code blocks}, or {@code polls} for a process that opens the file for each attempt
     */
    public static String script(String holder, String role, String kind, String waits) {
        return "holder=%s role=%s kind=%s waits=%s\n".formatted(holder, role, kind, waits) + SCRIPT;
    }

    /** Returns a script in which both processes also have a shared lock on another file. */
    public static String withLocksInBothParts() {
        return "touch both\n" + script("n2", "writer", "posix", "blocks");
    }
}
