package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;

import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.platform.Numbered;

/** A file in /proc/PID. Each of its holders opens the file again, because other processes may lack the rights. */
@Numbered(3)
public record ProcessFile(
        @Numbered(1) String path, @Numbered(2) long offset) implements Holding {
    private static final Pattern PATH = Pattern.compile("/proc/[0-9]+(/[^ ]+)?");

    static boolean matches(Description file) {
        return PATH.matcher(file.link()).matches();
    }

    static ProcessFile read(Description file) {
        return new ProcessFile(file.link(), file.first().info("pos", 10));
    }

    /** Makes a process open the file, and returns its descriptor there. */
    public int openIn(SystemCalls process, int flags) {
        int fd = process.require("opening " + path, Nr.OPEN, path, flags);
        process.call(Nr.LSEEK, fd, offset, SEEK_SET);
        return fd;
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        return -1;
    }
}
