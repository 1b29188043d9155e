package org.fulcrum.runtime.move.rules;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;

/** Messages between the home node and the target node before a move. The control plane carries them. */
public final class Reservation {
    private Reservation() {}

    /**
     * The home node's question whether the target node accepts a process.
     *
     * @param process process that would move
     * @param moveId number of the move on the home node; 0 only asks and reserves nothing
     * @param bytes memory that the process needs, in bytes
     * @param uid user id of the process
     * @param cpu processor features that matter to the process
     * @param motive cause of an automatic move; empty if a person ordered the move
     * @param site site of the home node
     */
    public record Request(
            ProcessKey process,
            long moveId,
            long bytes,
            int uid,
            Cpu cpu,
            Optional<MoveOrder.Motive> motive,
            String site) {}

    /**
     * Processor features that matter to a process. Features are words of /proc/cpuinfo, sorted.
     *
     * @param needs features that the program may have chosen to use
     * @param withheld features that the home node has, but that the program's environment keeps it from using
     * @param mismatchAllowed whether the order allows the move even if the target's processor lacks needed features
     */
    public record Cpu(List<String> needs, List<String> withheld, boolean mismatchAllowed) {
        /** Copies the lists. */
        public Cpu {
            needs = List.copyOf(needs);
            withheld = List.copyOf(withheld);
        }
    }

    /**
     * The target node's answer.
     *
     * @param reasons findings; a blocker among them means that the process is refused
     * @param host address of the target's stream port
     * @param port number of the target's stream port
     * @param token 32 hexadecimal digits that open the port for this move, valid for 60 s ({@link #TOKEN_LIFE_MILLIS});
     *     empty if nothing was reserved
     */
    public record Reply(List<Reason> reasons, String host, int port, String token) {
        /** Copies {@code reasons}. */
        public Reply {
            reasons = List.copyOf(reasons);
        }

        /** Returns a refusal for one reason. */
        public static Reply refusal(Reason blocker) {
            return new Reply(List.of(blocker), "", 0, "");
        }

        /** Returns the refusal of a move between two nodes whose releases do not fit. */
        public static Reply otherRelease(String text) {
            return refusal(Finding.OTHER_RELEASE.blocker(text));
        }

        /** Returns true if the target node accepts the process. */
        public boolean accepted() {
            return reasons.stream().noneMatch(r -> r.severity() == Reason.Severity.BLOCKER);
        }
    }

    /**
     * Returns true if a reason against a move depends only on the process, so that another target node would not help.
     */
    public static boolean dependsOnlyOnProcess(Reason reason) {
        return Stream.of(Finding.values()).anyMatch(finding -> finding.causes(reason) && !finding.dependsOnTarget());
    }

    /** Returns true if the target has refused a move only because its load or memory has just changed. */
    public static boolean dependsOnlyOnLoad(MoveResult.Refused refusal) {
        return refusal.reasons().stream().allMatch(Finding.UNWELCOME::causes);
    }

    /** Lifetime of a token, in milliseconds. */
    public static final long TOKEN_LIFE_MILLIS = 60_000;
}
