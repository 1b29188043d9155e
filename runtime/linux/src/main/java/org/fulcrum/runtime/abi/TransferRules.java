package org.fulcrum.runtime.abi;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITALL;

/**
 * Rules for a blocking transfer that has moved only a part of its bytes. These rules depend only on the arguments of
 * the call. The home node adds the conditions that depend on the file.
 */
public final class TransferRules {

    private TransferRules() {}

    /** Returns whether the flags of a receive make it wait for all requested bytes of a stream (recv(2)). */
    public static boolean waitsForAll(long flags) {
        return (flags & MSG_WAITALL) != 0;
    }

    /**
     * Returns whether a write(2), sendto(2) or recvfrom(2) returns only after all bytes of its buffer are transferred.
     * Returns false for all other calls.
     */
    public static boolean transfersAllBytes(int nr, long[] arguments) {
        return switch (nr) {
            case Nr.WRITE, Nr.SENDTO -> true;
            case Nr.RECVFROM -> waitsForAll(arguments[3]);
            default -> false;
        };
    }

    /**
     * Returns whether a call is a receive that leaves its bytes in the socket. Such a call cannot continue after a
     * part, because the next call would get the same bytes again.
     */
    public static boolean peeks(int nr, long[] arguments) {
        return nr == Nr.RECVFROM && (arguments[3] & MSG_PEEK) != 0
                || nr == Nr.RECVMSG && (arguments[2] & MSG_PEEK) != 0;
    }
}
