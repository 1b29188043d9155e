package org.fulcrum.views.sites;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.plan.PlanModel;

/**
 * Model of the detach pane: the state of one other site and of the latest order for that site.
 *
 * <p>The answer to a detach order contains a new version of the policy. The model shows the site as detached from then
 * on, even if the next snapshots still contain an older version.
 */
public final class DetachModel extends PlanModel {
    private final Map<String, Integer> peaks = new HashMap<>();
    private long detachedInVersion = -1;

    @Override
    protected void snapshotChanged(ClusterSnapshot latest) {
        peaks.keySet().removeIf(name -> find(latest, name).isEmpty());
        latest.sites().forEach(this::updatePeak);
        if (latest.policy().version() >= detachedInVersion) {
            detachedInVersion = -1;
        }
    }

    /**
     * Updates the highest number of processes that still have to move home. A snapshot contains only the current
     * number, so the console must store the highest.
     */
    private void updatePeak(SiteSnapshot latest) {
        if (latest.attached()) {
            peaks.put(latest.name(), remaining(latest));
        } else {
            peaks.merge(latest.name(), remaining(latest), Math::max);
        }
    }

    private static int remaining(SiteSnapshot latest) {
        return latest.guestsHere() + latest.localProcessesThere();
    }

    private static Optional<SiteSnapshot> find(ClusterSnapshot in, String name) {
        return in.sites().stream()
                .filter(s -> !s.local() && s.name().equals(name))
                .findFirst();
    }

    /** Opens the pane for a site. */
    void open(String name) {
        detachedInVersion = -1;
        show(name);
    }

    /** Returns the name of the local site; empty before the first snapshot. */
    String localSite() {
        return snapshot().map(AwayProcessRow::localSite).orElse("");
    }

    /** Returns the latest information about the shown site; empty if the snapshot does not contain the site. */
    public Optional<SiteSnapshot> siteSnapshot() {
        return snapshot().flatMap(s -> subject().flatMap(name -> find(s, name)));
    }

    @Override
    protected Optional<Long> ageMillis() {
        return siteSnapshot().map(SiteSnapshot::ageMillis).filter(age -> age >= 0);
    }

    /** Returns whether processes may move between the shown site and the local site. */
    public boolean attached() {
        return detachedInVersion < 0
                && siteSnapshot().map(SiteSnapshot::attached).orElse(true);
    }

    /** Returns what the pane shows now. */
    public DetachStage stage() {
        if (siteSnapshot().isEmpty()) {
            return DetachStage.ABSENT;
        }
        if (attached()) {
            return DetachStage.CONFIRMING;
        }
        return progress().remaining() > 0 ? DetachStage.DETACHING : DetachStage.DETACHED;
    }

    @Override
    public Progress progress() {
        int remaining = siteSnapshot().map(DetachModel::remaining).orElse(0);
        int peak = subject().map(name -> peaks.getOrDefault(name, remaining)).orElse(remaining);
        return new Progress(remaining, Math.max(remaining, peak));
    }

    /** Returns the local processes at the shown site, and the guests from the shown site. */
    public List<AwayProcessRow> rows() {
        return snapshot()
                .flatMap(latest -> siteSnapshot().map(site -> AwayProcessRow.of(latest, site)))
                .orElse(List.of());
    }

    /** Records that the shown site is detached in the given version of the policy. */
    void siteDetached(PolicySnapshot policy) {
        boolean alreadyInSnapshot =
                snapshot().filter(s -> s.policy().version() >= policy.version()).isPresent();
        detachedInVersion = alreadyInSnapshot ? -1 : policy.version();
        orderAnswered();
    }

    @Override
    protected Optional<String> refusal(Access access) {
        return access.refusalForPolicy();
    }
}
