package org.fulcrum.runtime.abi;

/** Flags and commands of System V objects (sysvipc(7)). */
public final class IpcFlags {
    /** Creates an object that does not exist yet (IPC_CREAT and IPC_EXCL). */
    public static final int IPC_CREAT_EXCL = 03000;

    /** Removes an object. */
    public static final int IPC_RMID = 0;

    /** Sets the owner and the permissions of an object. */
    public static final int IPC_SET = 1;

    /** Attaches a segment for reading only. */
    public static final int SHM_RDONLY = 010000;

    /** Returns the process that has last changed a semaphore. */
    public static final int GETPID = 11;

    private IpcFlags() {}

    /** Reads the state of an object. */
    public static final int IPC_STAT = 2;

    /** Makes a call fail instead of waiting. */
    public static final int IPC_NOWAIT = 04000;

    /** Reads the values of all semaphores of a set. */
    public static final int GETALL = 13;

    /** Sets the values of all semaphores of a set. */
    public static final int SETALL = 17;

    /** Reads the message with an index, and leaves it in its queue. */
    public static final int MSG_COPY = 040000;
}
