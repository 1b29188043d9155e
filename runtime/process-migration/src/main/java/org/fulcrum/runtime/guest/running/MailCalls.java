package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SeccompFilter;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.mailbox.MailboxFile;

/**
 * Answers calls of a body that concern mailboxes of its user. These calls are answered on this node, not on the home
 * node. An opened mailbox is a file of this node, and its descriptor exists only in the body. The descriptor's number
 * is one that programs rarely use on their home node.
 *
 * <p>Calls on such a descriptor run natively. The same applies to the body's own connections to other programs (express
 * lanes). If the body arrived with a mailbox, the seccomp filter allows calls on these connections without a
 * notification. Not thread-safe: used only by the {@link NotificationLoop}.
 */
final class MailCalls implements CallHandler {
    /**
     * First number of the descriptors that exist only in the body. {@link #DESCRIPTORS_END} is the first number after
     * them. Few programs have so many descriptors on their home node (postal/README.md).
     */
    static final int FIRST_DESCRIPTOR = SeccompFilter.FIRST_HOST_DESCRIPTOR;

    static final int DESCRIPTORS_END = SeccompFilter.END_OF_HOST_DESCRIPTORS;

    private static final int MAX_PATH_BYTES = 512;

    private final Notifications notifications;
    private final int pid;
    private final GuestMail mail;
    private final PollThrottle throttle;
    private final RemoteMemory memory = new RemoteMemory();
    private final NativeMemory pathBytes = new NativeMemory(MAX_PATH_BYTES);
    private final BitSet installedIndexes = new BitSet();
    private boolean hasAnswered;

    /**
     * Index at which the search for a free number starts. The start is random, because a thread may still use a number
     * that the previous node assigned.
     */
    private int nextIndex = ThreadLocalRandom.current().nextInt(DESCRIPTORS_END - FIRST_DESCRIPTOR);

    MailCalls(Notifications notifications, int pid, GuestMail mail, PollThrottle throttle) {
        this.throttle = throttle;
        this.notifications = notifications;
        this.pid = pid;
        this.mail = mail;
    }

    @Override
    public boolean onCall(BodyCall call) {
        boolean answered = tryAnswer(call.notification(), call.nr(), call.arguments());
        if (answered) {
            hasAnswered = true;
            throttle.reset();
        }
        return answered;
    }

    /** Returns whether the program may receive messages, which do not pass through its home node. */
    boolean usesMail() {
        return hasAnswered || mail.hasMailbox();
    }

    private boolean tryAnswer(long id, int nr, long[] arguments) {
        return switch (nr) {
            case Nr.MMAP -> continueIfInstalled(id, arguments[4]);
            case Nr.LSEEK, Nr.FTRUNCATE -> continueIfInstalled(id, arguments[0]);
            case Nr.CLOSE -> tryClose(id, arguments[0]);
            case Nr.OPEN -> tryOpen(id, arguments[0], (int) arguments[1]);
            case Nr.OPENAT -> tryOpen(id, arguments[1], (int) arguments[2]);
            case Nr.UNLINK -> tryUnlink(id, arguments[0]);
            case Nr.UNLINKAT -> tryUnlink(id, arguments[1]);
            default ->
                isInstalled((int) arguments[0])
                        && SeccompFilter.isNativeOnConnection(nr, arguments)
                        && notifications.continueCall(id);
        };
    }

    /**
     * Lets a call run natively if it uses a descriptor that exists only in the body. The arguments of such calls are
     * numbers, so no other thread can change them after this check.
     */
    private boolean continueIfInstalled(long id, long descriptor) {
        int fd = (int) descriptor; // the kernel uses only the lower 32 bits
        return isInstalled(fd) && notifications.continueCall(id);
    }

    private boolean isInstalled(int fd) {
        return fd >= FIRST_DESCRIPTOR && installedIndexes.get(fd - FIRST_DESCRIPTOR);
    }

    private boolean tryClose(long id, long descriptor) {
        int fd = (int) descriptor;
        if (!isInstalled(fd)) {
            return false;
        }
        installedIndexes.clear(fd - FIRST_DESCRIPTOR);
        return notifications.continueCall(id);
    }

    private boolean tryOpen(long id, long path, int flags) {
        String name = readPath(path);
        Optional<GuestMail.Connection> connection = mail.connection(name);
        if (connection.isPresent()) {
            return connection.get().give(fd -> install(id, fd)) || notifications.answer(id, -Errno.EAGAIN);
        }
        if ((flags & O_CREAT) != 0) {
            mail.announceCreation(name);
        }
        Optional<MailboxFile> file = mail.file(name);
        if (file.isEmpty()) {
            return false;
        }
        long opened = file.get().open(flags);
        if (opened < 0) {
            return notifications.answer(id, opened);
        }
        try {
            if ((flags & O_CREAT) != 0) {
                mail.finishCreation();
            }
            return install(id, (int) opened) || notifications.answer(id, -Errno.EMFILE);
        } finally {
            Descriptors.close((int) opened);
        }
    }

    /**
     * Answers a call with a copy of a descriptor of this runtime. Returns false if the body cannot have another
     * descriptor.
     */
    private boolean install(long id, int runtimeFd) {
        int free = installedIndexes.nextClearBit(nextIndex);
        int index = free < DESCRIPTORS_END - FIRST_DESCRIPTOR ? free : installedIndexes.nextClearBit(0);
        if (index >= DESCRIPTORS_END - FIRST_DESCRIPTOR) {
            return false;
        }
        ResourceLimits.allowDescriptors(pid, DESCRIPTORS_END);
        boolean installed = notifications.answerWithDescriptor(id, runtimeFd, FIRST_DESCRIPTOR + index);
        if (installed) {
            installedIndexes.set(index);
            nextIndex = index + 1;
        }
        return installed;
    }

    private boolean tryUnlink(long id, long path) {
        return mail.file(readPath(path))
                .map(file -> notifications.answer(id, file.unlink()))
                .orElse(false);
    }

    /**
     * Reads a path from the body's memory. Returns an empty string if the path is unreadable, or too long to name a
     * mailbox.
     */
    private String readPath(long path) {
        int length = 0;
        while (length < MAX_PATH_BYTES) {
            int rest = (int) Math.min(MAX_PATH_BYTES - length, PAGE_BYTES - (path + length) % PAGE_BYTES);
            if (memory.readTo(pid, path + length, pathBytes.at(length), rest) != 0) {
                return "";
            }
            byte[] piece = pathBytes.get(length, rest);
            for (int i = 0; i < rest; i++) {
                if (piece[i] == 0) {
                    return new String(pathBytes.get(0, length + i), StandardCharsets.ISO_8859_1);
                }
            }
            length += rest;
        }
        return "";
    }
}
