package org.fulcrum.runtime.linux.sys;

import java.nio.file.Path;

/** The kernel's file with the list of online processors. The C library reads this file to count the processors. */
public final class ProcessorList {
    /** Path of the kernel's list of online processors. */
    public static final String PATH = "/sys/devices/system/cpu/online";

    private ProcessorList() {}

    /** Returns the kernel's list of online processors on this node. Empty if the list cannot be read. */
    public static byte[] read() {
        return KernelFiles.bytes(Path.of(PATH));
    }
}
