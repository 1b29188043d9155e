package org.fulcrum.runtime.job;

import static org.fulcrum.runtime.abi.OpenFlags.MFD_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Vma;

/** The caches of users, groups and hosts that SSSD and nscd share with each program that has looked up a name. */
public final class NameCaches {
    private static final Pattern OF_NSCD = Pattern.compile("(/var/(cache|db|lib|run)|/run)/nscd/[^/]+");
    private static final int PART_BYTES = 256 << 10;

    /** The fields nscd_certainly_running and timestamp in glibc's struct database_pers_head. */
    private static final int LIVENESS_OFFSET = 12;

    private static final int LIVENESS_BYTES = 12;

    private NameCaches() {}

    /** Returns whether a path is a cache of SSSD. Its library replaces a cache that has no name. */
    public static boolean isOfSssd(String path) {
        return path.startsWith("/var/lib/sss/mc/");
    }

    /** Returns whether a mapping is a cache of nscd. Programs get it through a socket, and cannot open its file. */
    public static boolean isOfNscd(Vma mapping) {
        return mapping.shared()
                && !mapping.writable()
                && mapping.offset() == 0
                && OF_NSCD.matcher(mapping.path()).matches();
    }

    /** Returns whether a path is the socket of nscd. Each connection carries one short request. */
    public static boolean isSocketOfNscd(String path) {
        return path.endsWith("/run/nscd/socket");
    }

    /**
     * Copies a cache of nscd from the memory of a process, and returns a descriptor of the pool. The copy looks as if
     * its daemon had ended. So glibc asks the daemon of the new home at its next lookup.
     */
    public static int expiredCopy(int pid, Vma cache, DescriptorPool pool) {
        String action = "copying " + cache.path();
        int copy = pool.add(RUNTIME.require(action, Nr.MEMFD_CREATE, "nscd", MFD_CLOEXEC));
        int memory = pool.add(RUNTIME.require(action, Nr.OPEN, "/proc/" + pid + "/mem", O_CLOEXEC));
        ByteBuffer part = struct(PART_BYTES);
        for (long done = 0; done < cache.length(); ) {
            int bytes = RUNTIME.require(
                    action,
                    Nr.PREAD64,
                    memory,
                    part,
                    Math.min(PART_BYTES, cache.length() - done),
                    cache.start() + done);
            Kernel.check(bytes == 0 ? -Errno.ESRCH : 0, action);
            done += RUNTIME.require(action, Nr.WRITE, copy, part, bytes);
        }
        RUNTIME.require(action, Nr.PWRITE64, copy, new byte[LIVENESS_BYTES], LIVENESS_BYTES, LIVENESS_OFFSET);
        return copy;
    }
}
