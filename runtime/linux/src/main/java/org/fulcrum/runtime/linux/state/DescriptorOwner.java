package org.fulcrum.runtime.linux.state;

/** A running process whose descriptors the runtime can copy. */
public interface DescriptorOwner {
    /** Returns the pid of the process. */
    int pid();

    /** Returns a copy of a descriptor of the process, or a negative errno. */
    int copyDescriptor(int pidfd, int fd);
}
