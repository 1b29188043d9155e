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
}
