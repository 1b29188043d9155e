package org.fulcrum.runtime.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.OutageTimeouts;

/**
 * Decides when a node that does not respond counts as dead, and when its unreachable programs count as lost. This is
 * the case when it is certain, or when a timeout has ended the programs. Records the events of both. Does no I/O.
 *
 * @param isRefused tests whether the machine of a node has refused a connection to an incarnation's port
 */
record LossVerdict(BiPredicate<String, Long> isRefused, OutageTimeouts timeouts, Consumer<StoredEvent> events) {
    /**
     * Returns when a timeout has ended a program, in milliseconds since 1970. A body first waits for its stream to
     * fail, and then for its home node.
     */
    long endMillis(long sinceMillis, boolean runsAtHome) {
        return runsAtHome
                ? Loss.NEVER
                : sinceMillis + timeouts.peer().plus(timeouts.reconnect()).toMillis();
    }

    /**
     * Returns the loss with what is certain now.
     *
     * @param isNew whether the loss has no event yet
     * @param wasBack whether the node was back before; later restarts do not belong to this outage
     * @param present the reports of the nodes in the view, by name
     */
    Loss apply(Loss loss, boolean isNew, boolean wasBack, Map<String, NodeReport> present, long nowMillis) {
        Optional<NodeReport> again =
                Optional.ofNullable(present.get(loss.node())).filter(report -> loss.back());
        boolean hasDied = !wasBack
                && again.map(report -> report.incarnation() > loss.incarnation())
                        .orElseGet(() -> isRefused.test(loss.node(), loss.incarnation()));
        boolean listsAll =
                again.filter(report -> report.unlistedProcesses() == 0).isPresent();
        long timeMillis = isNew ? loss.sinceMillis() : nowMillis;
        Map<String, Long> unreachable = new HashMap<>(loss.unreachableUntil());
        List<StoredProgram> lost = new ArrayList<>();
        for (StoredProgram program : loss.presumed()) {
            String key = program.key().toString();
            if (!loss.isUnreachable(program)) {
                continue;
            }
            boolean isLost;
            if (program.uid() == StoredProgram.FOREIGN_UID) {
                isLost = hasDied || listsAll || isOver(loss, key, nowMillis);
            } else if (program.home().equals(loss.node())) {
                isLost = listsAll || isOver(loss, key, nowMillis);
            } else {
                // A home node that lists the program will report its end.
                isLost = hasDied || (isOver(loss, key, nowMillis) && !isListed(program, present));
            }
            if (isLost) {
                unreachable.remove(key);
                lost.add(program);
            }
        }
        boolean timedOut = !loss.back()
                && nowMillis - loss.sinceMillis() >= timeouts.peer().toMillis()
                && unreachable.values().stream().allMatch(end -> end == Loss.NEVER);
        boolean silent = loss.silent() && !hasDied && !timedOut;
        String silence = "no news for " + (nowMillis - loss.sinceMillis()) / 1000 + " s";
        if (silent && isNew) {
            events.accept(silenceEvent(loss, silence + describe(unreachable.size())));
        } else if (!silent && loss.silent()) {
            String cause =
                    hasDied ? " has died: its daemon has ended without a clean stop" : " counts as dead: " + silence;
            events.accept(deathEvent(loss, timeMillis, loss.node() + cause + describe(unreachable.size())));
        }
        lost.stream()
                .filter(program -> hasOwnEvent(loss, program))
                .forEach(program -> events.accept(lossEvent(loss, program, timeMillis)));
        return loss.revised(silent || (loss.back() && !wasBack && !hasDied), unreachable);
    }

    private static boolean isOver(Loss loss, String key, long nowMillis) {
        return nowMillis >= loss.unreachableUntil().getOrDefault(key, Loss.NEVER);
    }

    private static boolean isListed(StoredProgram program, Map<String, NodeReport> present) {
        NodeReport home = present.get(program.home());
        return home != null && home.homes().stream().anyMatch(report -> report.pid() == program.pid());
    }

    private static String describe(int unreachable) {
        return unreachable == 0
                ? ""
                : "; " + unreachable + (unreachable == 1 ? " program is" : " programs are") + " unreachable";
    }

    /** Withdraws all events of a loss, because the node has left on purpose. */
    void withdraw(Loss loss) {
        events.accept(silenceEvent(loss, "").asWithdrawal());
        events.accept(deathEvent(loss, loss.sinceMillis(), "").asWithdrawal());
        loss.presumed().forEach(program -> withdraw(loss, program));
    }

    /** Withdraws the event of a program that was presumed to be lost. */
    void withdraw(Loss loss, StoredProgram program) {
        if (!loss.isUnreachable(program)) {
            events.accept(lossEvent(loss, program, loss.sinceMillis()).asWithdrawal());
        }
    }

    private static StoredEvent silenceEvent(Loss loss, String detail) {
        return StoredEvent.of(
                "silence/" + loss.id(),
                loss.sinceMillis(),
                ClusterEvent.Kind.NODE,
                loss.node(),
                ClusterEvent.Result.FAILED,
                loss.node() + " is not responding: " + detail);
    }

    private static StoredEvent deathEvent(Loss loss, long timeMillis, String detail) {
        return StoredEvent.of(
                "death/" + loss.id(),
                timeMillis,
                ClusterEvent.Kind.DEATH,
                loss.node(),
                ClusterEvent.Result.LOST,
                detail);
    }

    /** A job is lost with its home. The event of its first process stands for all its processes. */
    private static boolean hasOwnEvent(Loss loss, StoredProgram program) {
        JobLabel job = program.job();
        return job == null
                || !program.home().equals(loss.node())
                || !job.id().isEmpty()
                        && program.equals(loss.presumed().stream()
                                .filter(other -> job.equals(other.job()))
                                .min(Comparator.comparing(other -> other.pid() != job.firstPid()))
                                .orElse(program));
    }

    private static StoredEvent lossEvent(Loss loss, StoredProgram program, long timeMillis) {
        boolean isHome = program.home().equals(loss.node());
        return StoredEvent.of(
                        "loss/" + loss.id() + "/" + program.key(),
                        timeMillis,
                        ClusterEvent.Kind.LOSS,
                        loss.node(),
                        ClusterEvent.Result.LOST,
                        "lost with its " + (isHome ? "home node " : "host ") + loss.node())
                .about(program, "")
                .ofJob(isHome ? program.job() : null, List.of());
    }
}
