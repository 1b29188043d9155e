package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY_CLOEXEC;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * The special descriptors of a process that a move must know about: signalfd, inotify, io_uring and userfaultfd. One
 * pass over /proc/PID/fd finds them. The pass makes one system call per descriptor, and creates no Java object for an
 * ordinary descriptor, because a server may have many thousands.
 *
 * @param special the kind of each special descriptor, by descriptor number
 * @param signalMasks the signals that each signalfd reads, by descriptor number
 */
public record DescriptorTable(Map<Integer, Kind> special, Map<Integer, Long> signalMasks) {
    private static final DescriptorTable EMPTY = new DescriptorTable(Map.of(), Map.of());

    /** Size of the buffer for directory entries, bytes. */
    private static final int ENTRIES_BYTES = 1 << 16;

    /** Offsets in struct linux_dirent64 (getdents(2)). */
    private static final int ENTRY_LENGTH = 16;

    private static final int ENTRY_NAME = 19;

    /** Size of the buffer for a link's target, bytes. The kernel truncates longer targets. */
    private static final int LINK_BYTES = 32;

    /** Start of the link target of a descriptor without a file. The link target of a file starts with a slash. */
    private static final String ANONYMOUS = "anon_inode:";

    private static final long ANONYMOUS_WORD = word(ANONYMOUS);

    /** Kind of a special descriptor. */
    public enum Kind {
        /** Reads signals (signalfd(2)). */
        SIGNALFD("[signalfd]"),
        /** Reports events of files (inotify(7)). */
        INOTIFY("inotify\0"),
        /** A ring of io_uring(7). */
        IO_URING("[io_uring]"),
        /** Handles page faults (userfaultfd(2)). */
        USERFAULTFD("[userfaultfd]");

        /**
         * The first eight bytes of the kind's name in a link target. These bytes are different for each kind in the
         * kernel.
         */
        private final long word;

        Kind(String name) {
            word = word(name);
        }
    }

    /** Copies the maps, so that the table cannot change later. */
    public DescriptorTable {
        special = Map.copyOf(special);
        signalMasks = Map.copyOf(signalMasks);
    }

    /**
     * Reads the table of a process.
     *
     * @throws IOException if the process is gone or its descriptors cannot be listed
     */
    public static DescriptorTable read(int pid) throws IOException {
        NativeMemory path = NativeMemory.ofString("/proc/" + pid + "/fd");
        int directory = (int) Kernel.call(Nr.OPENAT, AT_FDCWD, path.address(), O_DIRECTORY_CLOEXEC, 0);
        if (directory < 0) {
            throw new IOException("listing the descriptors of process " + pid + ": " + Kernel.errnoName(-directory));
        }
        Map<Integer, Kind> special;
        try {
            special = special(pid, directory);
        } finally {
            Descriptors.close(directory);
        }
        Map<Integer, Long> masks = new TreeMap<>();
        special.forEach((fd, kind) -> {
            if (kind == Kind.SIGNALFD) {
                masks.put(
                        fd,
                        SignalDescriptors.mask(ProcFs.text(pid, "fdinfo/" + fd).orElse("")));
            }
        });
        return new DescriptorTable(special, masks);
    }

    /**
     * Reads the table of a frozen process on a separate thread, so that the move continues in the meantime. If the
     * process is gone, the table is empty.
     */
    public static CompletableFuture<DescriptorTable> readInBackground(int pid) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read(pid);
                    } catch (IOException e) {
                        if (Files.exists(Path.of("/proc/" + pid))) {
                            throw new UncheckedIOException(e);
                        }
                        return EMPTY;
                    }
                },
                task -> Thread.ofPlatform().daemon().name("descriptors " + pid).start(task));
    }

    /** Returns the set of all signals that the process reads from any signalfd. */
    public long signalfdMask() {
        return SignalDescriptors.union(signalMasks);
    }

    private static Map<Integer, Kind> special(int pid, int directory) throws IOException {
        Map<Integer, Kind> special = new TreeMap<>();
        NativeMemory entries = new NativeMemory(ENTRIES_BYTES);
        NativeMemory link = new NativeMemory(LINK_BYTES);
        long bytes = Kernel.call(Nr.GETDENTS64, directory, entries.address(), ENTRIES_BYTES);
        while (bytes > 0) {
            for (long at = 0; at < bytes; at += entries.getShort(at + ENTRY_LENGTH)) {
                long name = at + ENTRY_NAME;
                if (entries.getByte(name) != '.') {
                    long length =
                            Kernel.call(Nr.READLINKAT, directory, entries.at(name), link.address(), LINK_BYTES - 1);
                    if (length > ANONYMOUS.length() && link.getLong(0) == ANONYMOUS_WORD) {
                        link.clear(length, 1); // the kernel does not end the target with a null byte
                        add(special, number(entries, name), link.getLong(ANONYMOUS.length()));
                    }
                }
            }
            bytes = Kernel.call(Nr.GETDENTS64, directory, entries.address(), ENTRIES_BYTES);
        }
        if (bytes < 0) {
            throw new IOException("listing the descriptors of process " + pid + ": " + Kernel.errnoName((int) -bytes));
        }
        return special;
    }

    private static void add(Map<Integer, Kind> special, int fd, long word) {
        for (Kind kind : Kind.values()) {
            if (kind.word == word) {
                special.put(fd, kind);
            }
        }
    }

    private static int number(NativeMemory entries, long name) {
        int number = 0;
        for (long at = name; entries.getByte(at) != 0; at++) {
            number = 10 * number + entries.getByte(at) - '0';
        }
        return number;
    }

    /** Returns the first eight characters of a text as a little-endian 64-bit number. */
    private static long word(String text) {
        long word = 0;
        for (int i = Long.BYTES - 1; i >= 0; i--) {
            word = word << Byte.SIZE | text.charAt(i);
        }
        return word;
    }
}
