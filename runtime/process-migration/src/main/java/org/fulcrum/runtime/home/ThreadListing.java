package org.fulcrum.runtime.home;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Corrects the listing of /proc/self/task (getdents(2)). The deputy has threads that the program does not have: the
 * signal listener, and mirrors that are still ending.
 */
final class ThreadListing {
    /** Offsets in struct linux_dirent and struct linux_dirent64. Only the name has different offsets. */
    private static final int ENTRY_LENGTH = 16;

    private static final int NAME = 18;
    private static final int NAME_64 = 19;

    private ThreadListing() {}

    /** Returns whether a call lists the threads of the deputy. */
    static boolean isReadBy(CallRequest call, Mirrors mirrors) {
        if (call.nr() != Nr.GETDENTS64 && call.nr() != Nr.GETDENTS) {
            return false;
        }
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + mirrors.pid() + "/fd/" + (int) call.argument(0)))
                    .equals(Path.of("/proc/" + ProcView.of(mirrors).pid() + "/task"));
        } catch (IOException closed) {
            return false;
        }
    }

    /**
     * Answers a call with the entries of the program's threads among those that the call has read.
     *
     * @return false if there are none; the call must then be repeated, because 0 would mean the end of the directory
     */
    static boolean answer(CallRequest call, byte[] read, Mirrors mirrors, ResultWriter results) throws IOException {
        byte[] entries = programEntries(call.nr(), read, mirrors);
        if (entries.length == 0) {
            return false;
        }
        NativeMemory memory = new NativeMemory(entries.length);
        memory.put(0, entries, 0, entries.length);
        results.begin(call);
        results.addOut(memory, entries.length);
        results.send(call.sequence(), entries.length, 0);
        return true;
    }

    /** Returns the entries that call {@code nr} has read, without those of threads that are not mirrors. */
    private static byte[] programEntries(int nr, byte[] entries, Mirrors mirrors) {
        ByteBuffer all = ByteBuffer.wrap(entries).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer visible = ByteBuffer.allocate(entries.length);
        ProcView view = ProcView.of(mirrors);
        int nameOffset = nr == Nr.GETDENTS64 ? NAME_64 : NAME;
        for (int at = 0; at < entries.length; ) {
            int length = all.getShort(at + ENTRY_LENGTH);
            if (length <= nameOffset || length > entries.length - at) {
                break; // another process has written to the deputy's memory
            }
            int tid = number(entries, at + nameOffset, at + length);
            if (tid == 0 || view.isMirror(tid, mirrors)) {
                visible.put(entries, at, length);
            }
            at += length;
        }
        byte[] bytes = new byte[visible.position()];
        visible.get(0, bytes);
        return bytes;
    }

    /** Returns the number with which a name begins; 0 for "." and "..". */
    private static int number(byte[] entries, int from, int to) {
        int number = 0;
        for (int i = from; i < to && Character.isDigit(entries[i]); i++) {
            number = 10 * number + entries[i] - '0';
        }
        return number;
    }
}
