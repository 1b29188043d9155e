package org.fulcrum.runtime.home;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.OpenFileUsers;

/**
 * Knows the descriptors of a deputy whose file offset no other process uses. A file that the program opens while it is
 * away is private: for a fork, the program comes home. For any other file, all processes are searched once, in the
 * background. Not thread-safe: used only by the deputy's loop.
 */
final class PrivateOffsets {
    /** A search is worth its cost only after this many reads that needed its result. */
    private static final int READS_BEFORE_SEARCH = 32;

    /** One thread for all deputies, which exists only while it has work. */
    private static final Executor SEARCHES = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("users of files").factory());

    private final int pid;
    private final ResultStore store;
    private final Map<Integer, CompletableFuture<Boolean>> isPrivate = new HashMap<>();
    private CompletableFuture<Boolean> lastSearch = CompletableFuture.completedFuture(false);
    private int undecidedReads;

    PrivateOffsets(int pid, ResultStore store) {
        this.pid = pid;
        this.store = store;
    }

    /** Returns whether the offset of a descriptor is known to be private. */
    boolean contains(int fd) {
        CompletableFuture<Boolean> known = isPrivate.get(fd);
        if (known == null
                && !store.hasHiddenSharing()
                && lastSearch.isDone()
                && ++undecidedReads >= READS_BEFORE_SEARCH) {
            undecidedReads = 0;
            lastSearch = CompletableFuture.supplyAsync(() -> OpenFileUsers.isOnlyUser(pid, fd), SEARCHES)
                    .exceptionally(_ -> false);
            isPrivate.put(fd, lastSearch);
        }
        return known != null && known.getNow(false);
    }

    /** Notes a call that closes descriptors or may send them. Must run before the call. */
    void beforeCall(CallRequest call) {
        switch (call.nr()) {
            case Nr.CLOSE -> isPrivate.remove((int) call.argument(0));
            case Nr.DUP2, Nr.DUP3 -> isPrivate.remove((int) call.argument(1));
            case Nr.CLOSE_RANGE -> isPrivate.clear();
            case Nr.SENDMSG, Nr.SENDMMSG -> markAllShared(); // no search finds a file that waits in a socket
            default -> {}
        }
    }

    /** Notes the result of a call that a mirror has executed. */
    void afterCall(CallRequest call, long result) {
        if (result >= 0 && (call.nr() == Nr.OPEN || call.nr() == Nr.OPENAT || call.nr() == Nr.OPENAT2)) {
            isPrivate.put((int) result, CompletableFuture.completedFuture(true));
        }
    }

    /** Treats all files that are open now as shared. */
    void markAllShared() {
        isPrivate.clear();
        store.noteHiddenSharing();
    }
}
