package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/** A directory that the job has begun to read. Its offset has no meaning in a copy, which must be read to its end. */
@Numbered(2)
public record DirectoryListing(
        @Numbered(1) int file, @Numbered(2) long offset) implements Holding {
    @Override
    public int create(int flags, HoldingBuilder job) {
        int fd = job.reopen(file, flags);
        if (job.isShared(file)) {
            Kernel.check(Kernel.call(Nr.LSEEK, fd, offset, SEEK_SET), "setting the offset of a directory");
        } else {
            job.afterFiles(() -> FileCalls.skipEntries(fd));
        }
        return fd;
    }
}
