package org.fulcrum.runtime.platform;

import java.util.regex.Pattern;

/**
 * A memory mapping of a process, as in a line of /proc/PID/maps (proc(5)).
 *
 * @param start first address
 * @param end first address after the mapping
 * @param protection sum of PROT_READ 1, PROT_WRITE 2 and PROT_EXEC 4
 * @param shared whether the mapping is shared (MAP_SHARED)
 * @param offset offset in the file, in bytes
 * @param device device of the file as major:minor, in the kernel's format
 * @param inode inode number of the file; 0 if there is no file
 * @param path path or name; empty for unnamed anonymous memory
 * @param flags bits of its {@link VmaFlag}s, and its {@link #protectionKey}; also 0 if they were not read
 */
public record Vma(
        long start,
        long end,
        int protection,
        boolean shared,
        long offset,
        String device,
        long inode,
        String path,
        int flags) {
    /** Read access (PROT_READ). */
    public static final int READ = 1;

    /** Write access (PROT_WRITE). */
    public static final int WRITE = 2;

    /** Permission to execute code (PROT_EXEC). */
    public static final int EXEC = 4;

    private static final int KEY_SHIFT = 24;
    private static final int KEY_MASK = 15;
    private static final String DELETED = " (deleted)";
    private static final Pattern MAILBOX =
            Pattern.compile("/.*/dicom/[0-9]+/\\+?[^/]+:[0-9]+:[0-9]+(?: \\(deleted\\))?");

    /** Creates a mapping without {@link VmaFlag}s. */
    public Vma(
            long start, long end, int protection, boolean shared, long offset, String device, long inode, String path) {
        this(start, end, protection, shared, offset, device, inode, path, 0);
    }

    /** Returns a copy with other {@link VmaFlag}s. */
    public Vma withFlags(int bits) {
        return new Vma(start, end, protection, shared, offset, device, inode, path, bits);
    }

    /** Returns whether the mapping has this flag. */
    public boolean has(VmaFlag flag) {
        return (flags & flag.bit()) != 0;
    }

    /**
     * Returns the protection key that the program has given to the mapping (pkeys(7)), or 0. The kernel itself chooses
     * the key of memory that may only be executed.
     */
    public int protectionKey() {
        return protection == EXEC ? 0 : flags >> KEY_SHIFT & KEY_MASK;
    }

    /** Returns a copy with a protection key. */
    public Vma withProtectionKey(int key) {
        return withFlags(flags & ~(KEY_MASK << KEY_SHIFT) | (key & KEY_MASK) << KEY_SHIFT);
    }

    /** Returns the size in bytes. */
    public long length() {
        return end - start;
    }

    /** Returns whether the mapping shows a file. Shared memory does not count as a file. */
    public boolean fileBacked() {
        return inode != 0 && !sharedMemory();
    }

    /**
     * Returns whether this is a shared mapping of a file, through which the process can only read the file. Other
     * processes may write this file.
     */
    public boolean isReadOnlySharedFile() {
        return shared && fileBacked() && !writable() && !mailbox() && !kernelOwned();
    }

    /**
     * Returns whether this is shared memory and not a file of the program. There are four kinds, and all are sent as
     * memory. The first is anonymous memory that child processes share, which the kernel shows as a deleted file. The
     * second is memory of memfd_create(2). The third is the file with the counters of a Java virtual machine. The
     * fourth is a semaphore.
     */
    public boolean sharedMemory() {
        return shared && (path.equals("/dev/zero (deleted)") || memfd() || javaCounters() || semaphore());
    }

    /**
     * Returns whether this is a semaphore that the process or an ancestor has created with sem_open(3). The C library
     * maps it under a temporary name, so it appears as deleted even while it has its real name.
     */
    public boolean semaphore() {
        return shared && path.startsWith("/dev/shm/sem.") && deleted();
    }

    /** Returns whether this is System V shared memory. Its inode is the id of the segment. */
    public boolean systemV() {
        return shared && path.startsWith("/SYSV") && deleted();
    }

    /** Returns whether this is memory of an io_uring. */
    public boolean ioUring() {
        return path.equals("anon_inode:[io_uring]");
    }

    /** Returns whether this is memory of memfd_create(2). */
    public boolean memfd() {
        return path.startsWith("/memfd:");
    }

    /**
     * Returns whether this is the file in which a Java virtual machine counts for jstat(1) and jps(1). The virtual
     * machine never reads changes by others. While the program is away, readers at home see the values from its
     * departure.
     */
    public boolean javaCounters() {
        return shared && path.contains("/hsperfdata_");
    }

    /**
     * Returns whether this is a DiCOM mailbox, of this process or of another. A mailbox is a file in a user's directory
     * below the node's run directory. The process's own mailbox is sent as memory, and becomes a file on the target
     * node.
     */
    public boolean mailbox() {
        return shared && isMailbox(path);
    }

    /** Returns whether a path is that of a mailbox. */
    public static boolean isMailbox(String path) {
        return MAILBOX.matcher(path).matches();
    }

    /** Returns a mapping of private memory at the same addresses. */
    public Vma asMemory() {
        return new Vma(start, end, protection, false, 0, "00:00", 0, "", flags);
    }

    /** Returns a copy with another file path. */
    public Vma withPath(String other) {
        return new Vma(start, end, protection, shared, offset, device, inode, other, flags);
    }

    /** Returns whether the kernel itself has created the mapping: vdso, vvar or vsyscall. */
    public boolean kernelOwned() {
        return path.startsWith("[v");
    }

    /** Returns whether the file was deleted. */
    public boolean deleted() {
        return path.endsWith(DELETED);
    }

    /** Returns the path that the file had when it was mapped. The file may have been deleted or replaced since. */
    public String filePath() {
        return deleted() ? path.substring(0, path.length() - DELETED.length()) : path;
    }

    /** Returns whether the process may write to the mapping. */
    public boolean writable() {
        return (protection & WRITE) != 0;
    }

    /**
     * Returns whether this is a stack that grows down: that of the first thread, or one that the program has created.
     */
    public boolean stack() {
        return path.equals("[stack]") || has(VmaFlag.GROWS_DOWN);
    }

    /** Returns whether the mapping probably only reserves addresses: it allows no access, and exceeds 1 GiB. */
    public boolean isReservation() {
        return protection == 0 && length() > 1L << 30;
    }

    /** Returns whether the mapping overlaps an address range. */
    public boolean overlaps(long from, long to) {
        return start < to && from < end;
    }

    /** Returns the part of the mapping between two addresses, with the corresponding file offset. */
    public Vma slice(long from, long to) {
        long s = Math.max(start, from);
        long e = Math.min(end, to);
        long at = inode != 0 ? offset + (s - start) : offset;
        return new Vma(s, e, protection, shared, at, device, inode, path, flags);
    }

    /** Returns whether both mappings show the same content at the same addresses, so that one can replace the other. */
    public boolean sameBacking(Vma other) {
        if (shared != other.shared || fileBacked() != other.fileBacked()) {
            return false;
        }
        if (!fileBacked()) {
            return stack() == other.stack();
        }
        // Compare names, not inode numbers. A body maps the host's own copy of a file, and the runtime has checked that
        // this copy is equal. Both nodes keep the mapped contents, even if the file is deleted or replaced on one node.
        return filePath().equals(other.filePath()) && offset - start == other.offset - other.start;
    }
}
