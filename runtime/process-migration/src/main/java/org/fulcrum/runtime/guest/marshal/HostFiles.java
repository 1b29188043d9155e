package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.OpenFlags.MFD_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.sys.ProcessorList;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.platform.ProcSelfFiles;

/**
 * Files whose correct contents only this node knows. If the program opens the list of processors, the home node creates
 * a file with the list of this node. Statistics about the program itself are opened on the home node, and
 * {@code FigureAnswers} supplies their contents. For other files that would show the deputy, the program returns to its
 * home node. Not thread-safe: belongs to one {@link CallMarshal}.
 */
final class HostFiles {

    private final int homePid;

    /**
     * Creates the file rules of a process.
     *
     * @param homePid pid of the process on the home node
     */
    HostFiles(int homePid) {
        this.homePid = homePid;
    }

    /**
     * Checks whether a call opens such a file, and replaces the call if necessary.
     *
     * @param frame request of the call, which is changed if the home node must create the file
     * @param nr number of the program's call
     * @param arguments arguments of the program's call
     * @param homeNr number of the call that the home node would make otherwise
     * @return number of the call that the home node must make, or {@link CallMarshal#NEEDS_HOME}
     */
    long replaceOpen(RequestFrame frame, int nr, long[] arguments, long homeNr) {
        if (nr != Nr.OPEN && nr != Nr.OPENAT && nr != Nr.OPENAT2) {
            return homeNr;
        }
        String path = frame.firstString(ProcSelfFiles.MAX_PATH_BYTES);
        if (ProcSelfFiles.describesDeputy(path, homePid)) {
            return ProcSelfFiles.isProvidedByHost(path) ? homeNr : CallMarshal.NEEDS_HOME;
        }
        long flags = arguments[nr == Nr.OPEN ? 1 : 2];
        boolean readOnly = nr != Nr.OPENAT2 && (flags & O_ACCMODE) == 0; // openat2 takes its flags from memory
        // The list must match sched_getaffinity(2), which returns the processors of this node.
        return readOnly && path.equals(ProcessorList.PATH)
                ? makeFile(frame, ProcessorList.read(), flags, homeNr)
                : homeNr;
    }

    private static long makeFile(RequestFrame frame, byte[] bytes, long flags, long homeNr) {
        if (bytes.length == 0 || bytes.length > CallLayout.MAX_FILE_BYTES) {
            return homeNr;
        }
        NativeMemory content = new NativeMemory(bytes.length);
        content.put(0, bytes, 0, bytes.length);
        long createFlags = (flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0;
        frame.begin(new long[] {createFlags, 0, 0, 0, 0, 0});
        frame.addBytes(1, content, bytes.length);
        return CallLayout.CREATE_FILE;
    }
}
