package org.fulcrum.runtime.platform;

/**
 * Layout of a forwarded call and of its result in their frames (docs/engineers/system-calls.md). A request describes
 * all its buffers, and the home node checks the request against the syscall table. Below, the number before a field is
 * its offset in bytes, and the word after the field is its type.
 *
 * <pre>
 * request   0 tid u32 · 4 number of buffers u32 · 8 call number i64 · 16 six arguments i64
 *          64 buffers, 16 bytes each: argument u16 · flags u16 · unit u32 · length u32 · at u32
 *             then the bytes of the IN buffers, each padded to 8
 * result    0 result i64 · 8 flags u32 · 12 number of OUT buffers u32
 *          16 for each OUT buffer: length u32 · 0 u32, then its bytes padded to 8
 * </pre>
 */
public final class CallLayout {
    /** Offset of the thread id. */
    public static final int TID = 0;

    /** Offset of the number of buffers. */
    public static final int BUFFER_COUNT = 4;

    /** Offset of the system call number. */
    public static final int NR = 8;

    /** Offset of the six arguments. */
    public static final int ARGUMENTS = 16;

    /** Offset of the first buffer description. */
    public static final int BUFFERS = 64;

    /** Size of a buffer description, in bytes. */
    public static final int BUFFER_BYTES = 16;

    /**
     * Number of the pseudo call that creates a file in memory and returns its descriptor. Argument 0 contains the flags
     * of memfd_create(2). Argument 1 points to the only buffer, which contains the content of the file.
     */
    public static final int CREATE_FILE = -2;

    /**
     * Number of the pseudo call that reads a file of /proc which describes the deputy instead of the program. The first
     * buffer contains the text of the body's own file. The second buffer receives the bytes that are read. Argument 0
     * is the descriptor. Argument 3 is the offset to read from, or -1 for the current file position.
     */
    public static final int READ_PROC_FILE = -3;

    /**
     * Number of the pseudo call that maps a file into the deputy, at the address where the body will map its own copy
     * of the file. The arguments are those of mmap(2). If the result has the flag {@link #MAPPED_FILE}, the host can
     * map its copy.
     */
    public static final int MAP_FILE = -4;

    /**
     * Number of the pseudo call that reads a part of a mapping that {@link #MAP_FILE} has made. The arguments are those
     * of mmap(2), with two exceptions. Argument 2 is the offset of the part in the mapping. Argument 3 is 1 if the host
     * needs the file's hash in the future. The result is the offset with the flag {@link #MAPPING_PART}, or ENOSYS if
     * the program must come home.
     */
    public static final int READ_MAPPING = -5;

    /** Size of each part of {@link #READ_MAPPING} except the last, in bytes. */
    public static final int MAPPING_PART_BYTES = 256 << 10;

    /** Max size of a file that {@link #CREATE_FILE} creates, in bytes. */
    public static final int MAX_FILE_BYTES = 4096;

    /**
     * Max number of buffers per call. sendmmsg(2) needs the most: one buffer for all headers, and four for each of 1024
     * messages. These are its vector, data, name and control block.
     */
    public static final int MAX_BUFFERS = 1 + 4 * 1024;

    /** Buffer flag: the content is sent to the home node. */
    public static final int IN = 1;

    /** Buffer flag: the content is sent back to the host. */
    public static final int OUT = 2;

    /**
     * Buffer flag: only the first bytes are valid. Their number is the result of the call times the buffer's field
     * {@code unit}.
     */
    public static final int SIZED_BY_RESULT = 4;

    /**
     * Buffer flag: another buffer contains the pointer to this buffer. The field {@code argument} is the index of that
     * other buffer, and {@code at} is the offset of the pointer in it.
     */
    public static final int POINTED = 8;

    /**
     * Buffer flag: only the first bytes are valid. After the call, the first buffer of the request contains their
     * number, as 32 bits. The field {@code unit} is the offset of this number.
     */
    public static final int SIZED_BY_WORD = 16;

    /** Buffer flag: the program's buffer is longer, but does not fit into one call. */
    public static final int SHORTENED = 32;

    /** Buffer flag: the program writes the bytes from several parts of a vector. */
    public static final int JOINED = 64;

    /** Buffer flag: earlier calls have transferred the first bytes of the program's buffer. */
    public static final int CONTINUED = 128;

    /** Buffer flag, only with {@link #SHORTENED}: the length of the program's buffer is not a multiple of 4096. */
    public static final int ODD_LENGTH = 256;

    /** Buffer flag: the host can answer later reads from bytes that the home node reads ahead. */
    public static final int ACCEPTS_READ_AHEAD = 512;

    /** Max number of bytes that are read ahead at a time. */
    public static final int MAX_READ_AHEAD_BYTES = 1 << 20;

    /**
     * Size of the head before bytes that were read ahead: call number i64, descriptor i64, their position i64, number
     * of bytes in the following frames i64.
     */
    public static final int READ_AHEAD_HEAD_BYTES = 32;

    /** Result flag: the host has cancelled the call, and the call had no effect. */
    public static final int CANCELLED = 1;

    /** Result flag: the thread also receives SIGPIPE. */
    public static final int BROKEN_PIPE = 2;

    /**
     * Result flag: a read of this file fills the whole buffer if enough data exists. So after a full read there may be
     * more data.
     */
    public static final int FILLS_BUFFERS = 4;

    /** Result flag: the thread also receives SIGXFSZ. */
    public static final int FILE_TOO_LARGE = 8;

    /** Result flag: the same poll will find nothing until the home node reports a change. */
    public static final int QUIET = 16;

    /** Result flag: the host has cancelled the call after some bytes were transferred. */
    public static final int PARTLY_DONE = 32;

    /** Result flag: a socket timeout limits the cancelled call. The result is this timeout, in nanoseconds. */
    public static final int SOCKET_TIMEOUT = 64;

    /**
     * Result flag: nothing was transferred, because the forwarded call would have a wrong effect on this file. If the
     * file describes the deputy ({@link ProcSelfFiles}), the only OUT buffer contains its path. Otherwise the buffer
     * contains a description of the file.
     */
    public static final int SPECIAL_FILE = 128;

    /** Result flag: the deputy has mapped a file. The only OUT buffer contains the identity of the file. */
    public static final int MAPPED_FILE = 256;

    /** Result flag: the only OUT buffer contains a part of a mapping. A short part is the last one. */
    public static final int MAPPING_PART = 512;

    /** Size of the head before the first OUT buffer, in bytes. */
    public static final int RESULT_HEAD_BYTES = 16;

    /** Size of the head before the content of each OUT buffer, in bytes. */
    public static final int OUT_HEAD_BYTES = 8;

    private CallLayout() {}

    /** Rounds a length up to a multiple of 8. */
    public static long padded(long length) {
        return length + 7 & ~7L;
    }
}
