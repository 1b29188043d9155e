package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SO_DOMAIN;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.linux.sys.Descriptors.option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.home.BorrowedDescriptors.DescriptorCopy;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Finds transfers that would have a wrong effect if the home node executed them in their forwarded form. This depends
 * on the file, which the host does not know. Such a call is answered with a description of the file
 * ({@link CallLayout#SPECIAL_FILE}). Not thread-safe.
 */
final class SpecialFiles {
    private static final Set<Integer> INTERNET_DOMAINS = Set.of(2, 10);

    private final BorrowedDescriptors descriptors;
    private final ResultWriter results;

    SpecialFiles(BorrowedDescriptors descriptors, ResultWriter results) {
        this.descriptors = descriptors;
        this.results = results;
    }

    /** Answers a call if its file is special. Returns false if the call must be executed. */
    boolean answer(CallRequest call) throws IOException {
        String file = switch (call.nr()) {
            case Nr.READ, Nr.PREAD64, Nr.READV, Nr.PREADV, Nr.PREADV2 -> describe(call, false);
            case Nr.WRITE, Nr.PWRITE64, Nr.WRITEV, Nr.PWRITEV, Nr.PWRITEV2 -> describe(call, true);
            case Nr.RECVFROM, Nr.RECVMSG, Nr.RECVMMSG -> messageSocket(call, false);
            case Nr.SENDTO -> messageSocket(call, true);
            case Nr.SENDFILE -> deputyPath((int) call.argument(1));
            case Nr.SPLICE -> deputyPath((int) call.argument(0));
            default -> "";
        };
        if (file.isEmpty()) {
            return false;
        }
        byte[] bytes = file.getBytes(StandardCharsets.ISO_8859_1);
        NativeMemory text = new NativeMemory(bytes.length);
        text.put(0, bytes, 0, bytes.length);
        results.begin(call);
        results.addOut(text, bytes.length);
        results.send(call.sequence(), 0, CallLayout.SPECIAL_FILE);
        return true;
    }

    /** Describes the file of a read or write. Returns an empty string if the file is not special. */
    private String describe(CallRequest call, boolean writes) {
        DescriptorCopy copy = descriptors.get((int) call.argument(0));
        if (copy != null && !copy.procPath().isEmpty()) {
            return allows(copy.fd(), writes)
                    ? descriptors.pathForHost(copy)
                    : ""; // otherwise the kernel answers with EBADF
        }
        if (copy != null && copy.takesOneValuePerWrite() && call.hasBufferWith(CallLayout.JOINED)) {
            return "a file that takes each part of a vector separately";
        }
        if (call.hasBufferWith(CallLayout.ODD_LENGTH)
                && descriptors.test((int) call.argument(0), SpecialFiles::isDirect)) {
            return "a file with O_DIRECT"; // the file would accept the first parts, even if it rejects the whole length
        }
        return messageSocket(call, writes);
    }

    private static boolean allows(int fd, boolean writes) {
        return Descriptors.hasStatusFlag(fd, O_RDWR) || Descriptors.hasStatusFlag(fd, O_WRONLY) == writes;
    }

    private static boolean isDirect(int fd) {
        return Descriptors.hasStatusFlag(fd, O_DIRECT);
    }

    private String deputyPath(int fd) {
        DescriptorCopy copy = descriptors.get(fd);
        return copy == null ? "" : copy.procPath();
    }

    /** Describes a socket whose message may not fit into the call. Returns an empty string for all other files. */
    private String messageSocket(CallRequest call, boolean sends) {
        boolean mayCut = call.hasBufferWith(CallLayout.SHORTENED)
                && descriptors.test((int) call.argument(0), fd -> mayCutMessage(fd, sends));
        return mayCut ? "a socket with large messages" : "";
    }

    private boolean mayCutMessage(int fd, boolean sends) {
        int type = option(fd, SO_TYPE);
        if (type < 0 || type == SOCK_STREAM) {
            return false;
        }
        // A received datagram of UDP is always smaller than a call.
        return sends || type != SOCK_DGRAM || !INTERNET_DOMAINS.contains(option(fd, SO_DOMAIN));
    }
}
