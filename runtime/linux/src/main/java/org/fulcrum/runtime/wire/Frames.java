package org.fulcrum.runtime.wire;

/**
 * Types of the frames between a home node and a host (docs/engineers/moves.md). Every connection to a stream port
 * begins with the frame {@link #OPEN}, of at most 256 bytes. The purpose in this frame decides which frames may follow.
 * Other nodes receive a ticket as the token {@code NUMBER@spiffe://SITE/node/ISSUER}.
 *
 * <p>Home numbers its commands in the sequence field, starting at 1. The host executes them in order, and answers with
 * the same number on the same connection. When home reattaches, the sequence of OPEN is its CLOCK_BOOTTIME in ns. Of
 * two such connections, the later time wins. MEASURE and RELEASE have the sequence 0.
 *
 * <p>A list begins with its number of elements (int). The payloads are:
 *
 * <pre>
 * OPEN             ticket number as 32 hex digits, text · purpose u8 · true if TLS may end, else nothing
 * OPENED           whether TLS ends, boolean
 * REFUSED, FAILED  cause text
 * PREPARE          home text · pid, pid in its namespace, lowest nice value (0 if negative), uid, gid int
 *                  · CLOCK_MONOTONIC, CLOCK_BOOTTIME, lead of CLOCK_MONOTONIC_RAW, ns long · epoch long
 *                  · list of files (path text · size long · HASH/STAMP text) · home's vdso and CPU mask, bytes
 *                  · site and name of the node that will send the pages, text
 * PREPARED         tokens for the pages and for reattaching, text
 *                  · paths of missing files, a list of texts wrapped in bytes
 *                  · time since the body's clocks were set, ns long · token for pre-copy, text
 * OUTLINE          expected address of the scratch region, long · list of file mappings · list of tids, int
 * REBUILD, IMAGE   the image; see ImageSection
 * RUN              nice value and limits of the frozen program, list of longs
 * CONNECT_PAGES    host text · port int · token text
 * PRECOPY          the same · target pause and time until the deadline, ms long
 * PRECOPY_STATUS,  round int · sent and remaining bytes, ms of sending and of the last scan, long
 * PRECOPIED        · percent of the time in which the body runs, int
 * MEASURED         the fields of core/precopy/MemoryUse, as five longs and one int
 * STOP             paths that the next host lacks, list of texts
 * OFFER_BODY       name of the next home, text
 * CLAIM_BODY       pid of the new deputy, int · lead of the raw clock, ns long
 * BODY_OFFERED     token for PURPOSE_CLAIM after an offer, or for PURPOSE_REATTACH after a claim, text
 * REATTACHED       frozen boolean · protocol version u8 · the vdso that the body expects, bytes
 * EXITED           status of wait(2), int
 * CALL             see platform/CallLayout; CALL_RESULT and READ_AHEAD repeat the call's sequence
 * FILE_OFFSET      descriptor, old offset, new offset, long; the sequence is that of READ_AHEAD
 * SIGNAL           siginfo, 128 bytes
 * SIGNALFD_REPORT  signals that signalfds read, long · those that are pending at home, long
 * SIGNALS_WANTED   signals long
 * MIRROR           tid or negative errno, long; the sequence is that of NEED_MIRROR
 * NEED_HOME        cause text · u8: 1 the program needs home, 2 the host stops
 *                  · whether a descriptor follows, boolean · descriptor of the call, int
 * MAPPINGS         list of (start, end long · protection u8 · path text)
 *                  · list of ranges about to be mapped (start, end long)
 * </pre>
 *
 * <p>CANCEL, NEED_MIRROR and DROP_MIRROR carry a thread id as their sequence.
 */
public final class Frames {
    /** First frame of a connection. Contains the number of a ticket and the purpose of the connection. */
    public static final int OPEN = 1;

    /** Answer to {@link #OPEN}: the connection is accepted. */
    public static final int OPENED = 2;

    /** Answer to {@link #OPEN}: the connection is refused. Contains the reason. */
    public static final int REFUSED = 3;

    /** Home to host: create an empty body. */
    public static final int PREPARE = 10;

    /** Home to host: rebuild the program in the empty body. Contains the program's state except its pages. */
    public static final int REBUILD = 11;

    /** Home to host: let the body run. */
    public static final int RUN = 12;

    /** Home to host: stop the body and capture its state. */
    public static final int STOP = 13;

    /** Home to host: send the body's pages over the connection of {@link #CONNECT_PAGES}. */
    public static final int SEND_PAGES = 14;

    /** Home to host: the body is no longer needed. */
    public static final int RELEASE = 15;

    /** Home to host: the move is cancelled, let the body run again. */
    public static final int THAW = 16;

    /** Home to host: connect to the node that will receive the pages, while the body still runs. */
    public static final int CONNECT_PAGES = 17;

    /** Home to host: copy the memory of the running body in rounds, until they end or {@link #STOP} arrives. */
    public static final int PRECOPY = 18;

    /** Home to host: measure how the body uses its memory. This is no order, and has no number. */
    public static final int MEASURE = 19;

    /** Home to host: result of a forwarded call. */
    public static final int CALL_RESULT = 20;

    /**
     * Home to host: a signal arrived at home. The frame's sequence is the number of the signal; later signals have
     * higher numbers.
     */
    public static final int SIGNAL = 21;

    /** Home to host: the tid of the mirror that the host has requested with {@link #NEED_MIRROR}. */
    public static final int MIRROR = 22;

    /** Home to host: calls such as poll(2) that found nothing before may find something now. */
    public static final int POLLS_OUTDATED = 23;

    /** Home to host: the signals that the program reads from signalfds, and which of these signals wait at home. */
    public static final int SIGNALFD_REPORT = 24;

    /** Home to host: the bytes of a file that follow a read. The result of this read is the next frame. */
    public static final int READ_AHEAD = 25;

    /** Home to host: the outline of the running program, so that the body gets files and threads before the pause. */
    public static final int OUTLINE = 26;

    /** Home to host: the job of the frozen body moves to the node with this name. That node may claim the body. */
    public static final int OFFER_BODY = 27;

    /** Next home to host: the pid of the body's new deputy, and the lead of that node's raw clock. */
    public static final int CLAIM_BODY = 28;

    /** Host to home: the empty body is ready. Contains the paths of the files that the host lacks. */
    public static final int PREPARED = 40;

    /** Host to home: the body's memory is mapped, and the pages can be sent. */
    public static final int LAID_OUT = 41;

    /** Host to home: the body is complete, but does not run yet. */
    public static final int READY = 42;

    /** Host to home: the body runs. */
    public static final int RUNNING = 43;

    /** Host to home: the captured state of the body. */
    public static final int IMAGE = 44;

    /** Host to home: all pages have been sent. */
    public static final int PAGES_SENT = 45;

    /** Host to home: a step of the move failed. */
    public static final int FAILED = 46;

    /** Host to home: the body has ended without an order from home. */
    public static final int EXITED = 47;

    /** Host to home: the body runs again after a cancelled move. */
    public static final int THAWED = 48;

    /** Host to home: the host still has the body, and accepts the connection. Contains whether the body is frozen. */
    public static final int REATTACHED = 49;

    /** Host to home: a forwarded call. */
    public static final int CALL = 50;

    /**
     * Host to home: a thread of the body wants to take some of the signals that wait at home according to
     * {@link #SIGNALFD_REPORT}.
     */
    public static final int SIGNALS_WANTED = 55;

    /** Host to home: interrupt a forwarded call. */
    public static final int CANCEL = 51;

    /** Host to home: a thread of the body wants to create a thread, which needs a mirror at home. */
    public static final int NEED_MIRROR = 52;

    /** Host to home: a requested mirror is no longer needed. */
    public static final int DROP_MIRROR = 53;

    /** Host to home: the program must come home. Contains the cause. */
    public static final int NEED_HOME = 54;

    /**
     * Host to home: the signals up to the number in the frame's sequence have been queued for the body, or are
     * obsolete.
     */
    public static final int SIGNAL_QUEUED = 56;

    /** Host to home: the connection for the pages is open. */
    public static final int PAGES_CONNECTED = 57;

    /** Host to home: the mappings of the body, after the program has unmapped a file. */
    public static final int MAPPINGS = 58;

    /** Host to home: the progress of {@link #PRECOPY}. */
    public static final int PRECOPY_STATUS = 59;

    /** Host to home: the rounds of {@link #PRECOPY} have ended. Contains their last status. */
    public static final int PRECOPIED = 60;

    /** Host to home: the answer to {@link #MEASURE}. */
    public static final int MEASURED = 61;

    /** Host to home: the answer to {@link #OUTLINE}. */
    public static final int OUTLINED = 62;

    /**
     * Host to home: the answer to {@link #OFFER_BODY} and {@link #CLAIM_BODY}. Contains the token for the next step.
     */
    public static final int BODY_OFFERED = 63;

    /** Host to home: the program has read bytes of {@link #READ_AHEAD}, so the offset of the file must advance. */
    public static final int FILE_OFFSET = 70;

    /** Purpose of a connection: control and calls of one hosted process. */
    public static final int PURPOSE_HOST = 1;

    /** Purpose of a connection: pages of one move. */
    public static final int PURPOSE_PAGES = 2;

    /** Purpose of a connection: control and calls of a body that lost the connection to its home. */
    public static final int PURPOSE_REATTACH = 3;

    /** Purpose of a connection: messages of one sender to one receiver (postal/README.md, "The carrier's stream"). */
    public static final int PURPOSE_MAIL = 4;

    /** Purpose of a connection: start, streams and signals of a job that a caller on another node starts here. */
    public static final int PURPOSE_JOB = 5;

    /** Purpose of a connection: requests of a node or a person. Needs a certificate, but no ticket. */
    public static final int PURPOSE_REQUESTS = 6;

    /** Purpose of a connection: the move of a job. Needs the certificate of a node of the site, but no ticket. */
    public static final int PURPOSE_JOB_MOVE = 7;

    /** Purpose of a connection: pages of a program that still runs. One move may have several such connections. */
    public static final int PURPOSE_PRECOPY = 8;

    /** Purpose of a connection: the next home of a job claims a body. */
    public static final int PURPOSE_CLAIM = 9;

    private Frames() {}
}
