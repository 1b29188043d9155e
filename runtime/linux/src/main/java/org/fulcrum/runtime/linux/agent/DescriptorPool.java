package org.fulcrum.runtime.linux.agent;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.linux.sys.Descriptors;

/** Descriptors of the runtime that are closed together. */
public final class DescriptorPool implements AutoCloseable {
    private final List<Integer> descriptors = new ArrayList<>();

    /** Takes over a descriptor, and returns it. A negative errno is only returned. */
    public int add(int fd) {
        if (fd >= 0) {
            descriptors.add(fd);
        }
        return fd;
    }

    @Override
    public void close() {
        descriptors.forEach(Descriptors::close);
        descriptors.clear();
    }
}
