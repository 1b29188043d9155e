package org.fulcrum.runtime.archive;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;

/** The losses of an observer. It asks a node at most once per second, and only while somebody needs snapshots. */
public final class PolledLosses extends LossSource {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Membership membership;
    private final Map<String, Loss> dismissed = new ConcurrentHashMap<>();
    private volatile List<Loss> latest = List.of();
    private CompletableFuture<?> answer = CompletableFuture.completedFuture(true);
    private long askedAtNanos = System.nanoTime() - INTERVAL.toNanos();

    /** Creates an empty list. */
    public PolledLosses(Membership membership) {
        this.membership = membership;
    }

    @Override
    List<Loss> shown() {
        return latest.stream()
                .filter(loss -> Loss.ORDER.compare(loss, dismissed.getOrDefault(loss.node(), loss)) >= 0)
                .toList();
    }

    @Override
    void dismissed(Loss loss) {
        dismissed.put(loss.node(), loss.asDismissed());
    }

    @Override
    public synchronized CompletableFuture<?> refresh() {
        if (answer.isDone() && System.nanoTime() - askedAtNanos >= INTERVAL.toNanos()) {
            askedAtNanos = System.nanoTime();
            // The node takes the role of a console from its certificate.
            Visibility all = new Visibility(Caller.runtimeOf(membership.name()), true);
            answer = new SiteArchive(membership, all)
                    .losses()
                    .thenAccept(this::store)
                    .handle((stored, failed) -> true)
                    .completeOnTimeout(false, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
        return answer;
    }

    private void store(List<Loss> losses) {
        if (!losses.equals(latest)) {
            latest = losses;
            membership.clusterState().markChanged();
        }
    }
}
