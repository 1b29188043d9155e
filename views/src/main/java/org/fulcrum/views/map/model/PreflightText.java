package org.fulcrum.views.map.model;

import java.util.List;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.views.kit.data.Estimates;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;

/** Texts about a preflight check. */
public final class PreflightText {
    private static final double NOTABLE_TOTAL_MILLIS = 1_000;

    private PreflightText() {}

    /** Returns one line that says whether a process can move to the node. */
    public static String headline(Preflight preflight, String node) {
        boolean isToStorage = node.equals(MoveCost.STORAGE);
        return switch (preflight) {
            case Preflight.SameNode here -> isToStorage ? "It is already stored" : "It already runs on " + node;
            case Preflight.Resumable stored ->
                stored.isOfSlurm() ? "Resume where Slurm starts it" : "Resume on " + node;
            case Preflight.Checking checking -> isToStorage ? "Checking…" : "Checking " + node + "…";
            case Preflight.Unanswered unanswered -> isToStorage ? "No answer" : "No answer from " + node;
            case Preflight.Answered answered ->
                (answered.verdict().possible() ? "Can " : "Cannot ") + (isToStorage ? "hibernate" : "move to " + node);
        };
    }

    /** Returns one line with the estimated cost of the move, or why the check failed; can be empty. */
    public static String estimate(Preflight preflight, String node) {
        return switch (preflight) {
            case Preflight.Answered answered -> answered.verdict().possible() ? cost(answered.verdict(), node) : "";
            case Preflight.Unanswered unanswered -> unanswered.why();
            case Preflight.Resumable stored ->
                stored.isOfSlurm() ? "The job joins Slurm's queue, and Slurm chooses its node." : "";
            case Preflight.SameNode here -> "";
            case Preflight.Checking checking -> "";
        };
    }

    private static String cost(Verdict verdict, String node) {
        String bytes = Estimates.bytes(verdict.estimatedBytes());
        if (node.equals(MoveCost.STORAGE)) {
            return "about %s to store, in about %s"
                    .formatted(
                            bytes,
                            Estimates.millis(Math.max(verdict.estimatedTotalMillis(), verdict.estimatedPauseMillis())));
        }
        String total = verdict.estimatedTotalMillis() < NOTABLE_TOTAL_MILLIS
                ? ""
                : ", " + Estimates.millis(verdict.estimatedTotalMillis()) + " in all";
        return "about %s to send, frozen for about %s%s"
                .formatted(bytes, Estimates.millis(verdict.estimatedPauseMillis()), total);
    }

    /** Returns what a Slurm job risks if it gives up its CPUs while other jobs wait. */
    static String queueAfterHibernation(long waitingJobs) {
        return Formats.quantity(waitingJobs, "job waits", "jobs wait")
                + " in Slurm's queue. After a resume, this job may wait behind "
                + (waitingJobs == 1 ? "that job." : "all of them.");
    }

    /** Returns what a drop on a node would do, and whether the old node is still needed afterwards. */
    public static String effect(MapDrag drag, String node, long waitingJobs) {
        boolean hasQueue = waitingJobs > 0
                && drag.jobs().stream().anyMatch(job -> !job.job().slurmId().isEmpty());
        Preflight preflight = drag.preflight().orElseGet(Preflight.Checking::new);
        if (preflight instanceof Preflight.Resumable && hasQueue) {
            return "It may wait behind " + Formats.quantity(waitingJobs, "other job") + ".";
        }
        if (preflight.refuses() && drag.jobs().size() == 1 && !node.equals(MoveCost.STORAGE)) {
            return "Drop it to see what would work instead.";
        }
        if (!(preflight instanceof Preflight.Answered(Verdict verdict)) || !verdict.possible()) {
            return "";
        }
        if (node.equals(MoveCost.STORAGE)) {
            return (drag.jobs().size() > 1
                            ? "Each job stops computing and frees its nodes, until somebody resumes it."
                            : drag.job().filter(JobEntry::hasParts).isPresent()
                                    ? "All parts of the job stop computing and free their nodes, until somebody resumes the job."
                                    : "The job stops computing and frees its node, until somebody resumes it.")
                    + (hasQueue ? " " + queueAfterHibernation(waitingJobs) : "");
        }
        if (drag.jobs().size() > 1) {
            return "The jobs migrate to " + node + " one after the other, as far as it has room.";
        }
        if (drag.job().isPresent()) {
            boolean usesStream =
                    verdict.reasons().stream().anyMatch(reason -> reason.code().equals(Jobs.STREAM_CODE));
            return (drag.job().get().hasParts() ? "Only this part migrates to " : "The whole job migrates to ") + node
                    + ". "
                    + drag.job().get().home()
                    + (usesStream ? " is still needed for its terminal or pipe." : " is then no longer needed for it.");
        }
        List<String> homes = drag.programs().stream()
                .map(program -> program.key().home())
                .filter(home -> !home.equals(node))
                .distinct()
                .toList();
        String moves = drag.programs().size() == 1 ? "Only this process moves. " : "Only these processes move. ";
        return moves
                + (homes.isEmpty()
                        ? "At home, no other node is needed."
                        : homes.size() == 1
                                ? "The home node " + homes.getFirst() + " is still needed."
                                : "The home nodes are still needed.");
    }

    /** Returns the headline, the estimated cost and the reasons in one line. */
    public static String summary(Preflight preflight, String node) {
        String estimate = estimate(preflight, node);
        String reasons = preflight instanceof Preflight.Answered answered
                ? answered.verdict().reasons().stream()
                        .map(Reason::text)
                        .map(NodeWords::of)
                        .collect(Collectors.joining("; "))
                : "";
        return headline(preflight, node)
                + (estimate.isEmpty() ? "" : ": " + estimate)
                + (reasons.isEmpty() ? "" : ": " + reasons);
    }
}
