package org.fulcrum.runtime.abi;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Rule for the execution of one system call of a body. Each rule is a line of the syscall table.
 *
 * @param nr number of the call
 * @param name name of the call
 * @param kind how the call is executed
 * @param arguments types of its arguments, at most six; arguments without a type are ignored
 * @param selectorArgument index of the argument whose low 32 bits select one of several rules for the call; -1 if there
 *     is only one rule
 * @param threadArgument index of the argument with the id of a thread, for kinds that depend on the thread's process;
 *     otherwise -1
 * @param interruptedResult result of a call that is interrupted without effect: a restart code or errno, as a positive
 *     number
 * @param reason reason for this rule, as a phrase
 * @param hostHandlers handlers that get the call and its result on the host, in this order
 * @param homeHandlers handlers that get the forwarded call on the home node, in this order
 */
public record SyscallRule(
        int nr,
        String name,
        Kind kind,
        List<Argument> arguments,
        int selectorArgument,
        int threadArgument,
        int interruptedResult,
        String reason,
        List<HostHandler> hostHandlers,
        List<HomeHandler> homeHandlers) {
    /** Copies the lists. */
    public SyscallRule {
        arguments = List.copyOf(arguments);
        hostHandlers = List.copyOf(hostHandlers);
        homeHandlers = List.copyOf(homeHandlers);
    }

    /** Class of a system call, by the place where the call is executed. */
    public enum CallClass {
        /** Executed on the host. */
        NATIVE,
        /**
         * Answered by the host's kernel with the same result as at home. The result comes from the body's own
         * namespaces, or is always the same.
         */
        ANSWERED,
        /** Executed by the deputy on the home node. */
        FORWARDED,
        /** The process returns home and makes the call there. */
        HOMECOMING
    }

    /**
     * Way to execute a call. Each kind has a word in the syscall table: its class, and for some kinds a more precise
     * word.
     */
    public enum Kind {
        /** Executed on the host. */
        NATIVE("native"),
        /** Executed on the host if the mapping is anonymous. Otherwise the process returns home. */
        ANONYMOUS("native/anonymous"),
        /** Answered on the host, which adds the resources that the process has used on other nodes. */
        COUNTED("native/counted"),
        /** Locks memory on the host. If the body lacks the program's right to do so, the process returns home. */
        LOCKING("native/locking"),
        /**
         * Creates a thread on the host, with the thread id of its mirror. To create a process, the program returns
         * home.
         */
        THREAD("native/thread"),
        /** Answered by the body's own namespaces. */
        ANSWERED("answered"),
        /** Answered with ENOSYS, because no kernel has this call. */
        ABSENT("answered/absent"),
        /** Executed by the deputy. */
        FORWARD("forwarded"),
        /**
         * Executed on the host if the call concerns a thread of the process itself. Otherwise executed by the deputy.
         */
        OWN("forwarded/own"),
        /** Like {@link #OWN}, but the thread id 0 means the calling thread. */
        SELF("forwarded/self"),
        /** Like {@link #SELF}. If the host refuses the call for lack of rights, the process returns home. */
        POLICY("forwarded/policy"),
        /**
         * Executed by the deputy. If that succeeds and the call concerns the process itself, it is executed on the host
         * too.
         */
        BOTH("forwarded/both"),
        /** Ends the thread, on the host and at home. */
        EXIT("forwarded/exit"),
        /** Ends the process, on the host and at home. */
        END("forwarded/end"),
        /** The process returns home and makes the call there. */
        HOME("homecoming");

        private final String word;
        private final CallClass callClass;

        Kind(String word) {
            this.word = word;
            callClass = CallClass.valueOf(word.split("/")[0].toUpperCase(Locale.ROOT));
        }

        /** Returns the kind for a word of the syscall table. Throws IllegalArgumentException if there is none. */
        static Kind of(String word) {
            return Arrays.stream(values())
                    .filter(k -> k.word.equals(word))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown class: " + word));
        }

        /**
         * Returns whether the filter of a body raises a notification for calls of this kind, or for some of their
         * forms.
         */
        public boolean raisesNotification() {
            return switch (this) {
                case NATIVE, THREAD, ANSWERED, ABSENT -> false;
                case ANONYMOUS, COUNTED, LOCKING, FORWARD, OWN, SELF, POLICY, BOTH, EXIT, END, HOME -> true;
            };
        }

        /** Returns the class of this kind. */
        public CallClass callClass() {
            return callClass;
        }
    }

    /**
     * Type of an argument. The word "in" means that its data is sent to the home node, and "out" that it is sent back.
     */
    public enum Shape {
        /** A number. */
        VALUE,
        /** A pointer to a C string, in. */
        STRING,
        /** A pointer to a fixed number of bytes, in. */
        IN,
        /** A pointer to a fixed number of bytes, out. */
        OUT,
        /** A pointer to a fixed number of bytes, in and out. */
        BOTH,
        /** Like {@link #BOTH}, but the call succeeds even if the bytes cannot be written. */
        TIMEOUT,
        /**
         * A pointer to bytes, in. Another argument contains their number. A head of fixed size may come before them.
         */
        IN_COUNTED,
        /**
         * A pointer to elements, out. Another argument contains their max number, and the result is the number of valid
         * ones.
         */
        OUT_COUNTED,
        /** A pointer to bytes, out. Another argument contains their number. All of them are valid. */
        OUT_WHOLE,
        /**
         * A pointer to elements, in and out. Another argument contains their number. A head of fixed size may come
         * before them.
         */
        BOTH_COUNTED,
        /**
         * A pointer to a structure, in and out. The structure begins with a head of fixed size. The first 32 bits of
         * the structure contain the number of bytes after the head.
         */
        SELF_SIZED,
        /**
         * A pointer to a struct sigevent, in. If it requests a notification by thread, the process returns home. Timers
         * are an exception.
         */
        SIGNAL_EVENT,
        /** A pointer to bytes, in. The readable bytes are sent, up to a fixed number. */
        IN_READABLE,
        /** A pointer to a set of bits, in and out. Another argument contains the number of bits. */
        BITS,
        /** A pointer to a socket address, out. Another argument points to its length. */
        ADDRESS,
        /** An array of iovecs into which data is read. */
        SCATTER,
        /** An array of iovecs from which data is written. */
        GATHER,
        /** A pointer to a msghdr for recvmsg(2). */
        MESSAGE_OUT,
        /** A pointer to a msghdr for sendmsg(2). */
        MESSAGE_IN,
        /** A pointer to a signal mask. The mask applies on the host, while the deputy waits without a mask. */
        MASK,
        /** A pointer to a structure with the address and the size of a signal mask, used as in {@link #MASK}. */
        MASK_INSIDE
    }

    /**
     * One argument of a system call.
     *
     * @param shape its type
     * @param count number of bytes for a fixed size; otherwise the index of the argument that contains the number
     * @param unit size of an element, in bytes
     * @param head number of bytes before the first element
     */
    public record Argument(Shape shape, int count, int unit, int head) {}
}
