package org.fulcrum.runtime.security;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;

/**
 * The person or node for which a request is carried out.
 *
 * @param name login name of a person, or {@link #RUNTIME}
 * @param role rights of the caller
 * @param node member at which the request was made
 * @param uid user id of the programs that the caller owns, or {@link #NO_UID}
 */
public record Caller(String name, Role role, String node, int uid) {
    /** Name of the caller when a node acts automatically. No certificate can have this name. */
    public static final String RUNTIME = "(fulcrum)";

    /** User id of a caller without an account here. Linux gives this id to no user. */
    public static final int NO_UID = -1;

    /** Returns the caller of the requests that a node makes automatically. */
    public static Caller runtimeOf(String node) {
        return new Caller(RUNTIME, Role.ADMIN, node, 0);
    }

    /** Refuses an action for which the role is too low. The error has the code {@code not-root}. */
    public void require(Action action) throws OperatorException {
        if (!role.includes(action.role)) {
            throw new OperatorException(
                    "not-root",
                    "only root and people with the role %s may %s; %s has the role %s"
                            .formatted(action.role.word(), action.description, name, role.word()));
        }
    }

    /** Refuses a process that this caller does not control. The error has the code {@code not-yours}. */
    public void requireControlOf(ProcessKey process, int owner) throws OperatorException {
        requireControlOf("process " + process, owner);
    }

    /** Like {@link #requireControlOf(ProcessKey, int)}, for a subject such as {@code job j-abc}. */
    public void requireControlOf(String subject, int owner) throws OperatorException {
        Role needed = owner == 0 ? Role.ADMIN : Role.OPERATOR;
        if (!role.includes(owner == uid && owner != 0 ? Role.OWNER : needed)) {
            throw new OperatorException(
                    "not-yours",
                    subject + " belongs to user " + owner + "; only this user and people with the role " + needed.word()
                            + " may send requests for it");
        }
    }

    /** Returns the user id with whose rights this caller controls a process: root's, or those of the owner. */
    public int actingUid(int owner) {
        return role == Role.ADMIN ? 0 : owner;
    }

    /** Returns whether this caller may see the arguments of a user's programs. */
    public boolean seesArgumentsOf(int owner) {
        return owner == uid || role.includes(Role.OPERATOR);
    }

    /** Returns {@code NAME@NODE}. */
    @Override
    public String toString() {
        return name + "@" + node;
    }
}
