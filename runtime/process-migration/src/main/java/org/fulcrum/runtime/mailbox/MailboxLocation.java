package org.fulcrum.runtime.mailbox;

/**
 * A node's answer to the question where a mailbox is.
 *
 * @param code kind of answer
 * @param node node on which the owner runs, if the code is {@link Code#ELSEWHERE}; see also {@link #isDisowned}
 * @param host address of the answering node's stream port, if the code is {@link Code#HERE}
 * @param port number of this stream port
 * @param token token that opens the stream port for one stream
 */
public record MailboxLocation(Code code, String node, String host, int port, String token) {
    /** Kinds of answers. Their order must not change, because messages between nodes contain their position. */
    public enum Code {
        /** The mailbox is on the answering node. */
        HERE,
        /** The owner of the mailbox runs on another node. */
        ELSEWHERE,
        /**
         * The answering node does not know the location now, because the owner is moving or has another home. Ask again
         * later.
         */
        UNKNOWN,
        /** The mailbox no longer exists, because its owner has ended or has closed the mailbox. */
        ENDED
    }

    static MailboxLocation here(String host, int port, String token) {
        return new MailboxLocation(Code.HERE, "", host, port, token);
    }

    /** Returns the answer that the owner of the mailbox runs on the given node. */
    public static MailboxLocation elsewhere(String node) {
        return new MailboxLocation(Code.ELSEWHERE, node, "", 0, "");
    }

    /** Returns an answer that consists only of a code. */
    public static MailboxLocation of(Code code) {
        return new MailboxLocation(code, "", "", 0, "");
    }

    static MailboxLocation disowned(Code code, String lastKnown) {
        return new MailboxLocation(code, lastKnown, "", 0, "");
    }

    /**
     * Returns whether the answering node has no process with this mailbox. The owner may then have left with its job,
     * even if the code is {@link Code#ENDED}. {@link #node} is the job's next home, or else the answering node.
     */
    boolean isDisowned() {
        return code != Code.ELSEWHERE && !node.isEmpty();
    }
}
