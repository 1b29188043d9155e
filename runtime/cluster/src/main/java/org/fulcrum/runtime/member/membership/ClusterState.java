package org.fulcrum.runtime.member.membership;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.NodeReading;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores what this member knows about the cluster. Gossip brings the figures of all members. Some members also send
 * their lists of processes and moves directly to this member. This class also notifies listeners. Thread-safe. The lock
 * is held only while the tables are used.
 */
public final class ClusterState {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterState.class);

    private final String self;
    private final String site;
    private final Supplier<PolicySnapshot> policy;
    private final Function<String, Optional<NodeRelease>> releases;
    private final Consumer<String> onMemberRemoved;
    private final MemberTable<NodeReport> members;
    private final ReportCache reportCache = new ReportCache();
    private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, String> foreignSites = new HashMap<>();
    private final Map<String, ControlMessage.AutomationNews> automation = new ConcurrentHashMap<>();
    private final Map<String, Long> leftIncarnations = new ConcurrentHashMap<>();
    private volatile boolean changed;
    private volatile long minIncarnation;
    private volatile boolean hasDeparted;

    /**
     * Creates an empty state.
     *
     * @param site name of the site that this member belongs to
     * @param policy returns the policy of the cluster, as this member knows it
     * @param releases returns the release of a member, if that is known
     * @param onMemberRemoved receives the name of a member that has left or was silent for too long
     */
    public ClusterState(
            String self,
            String site,
            Supplier<PolicySnapshot> policy,
            Function<String, Optional<NodeRelease>> releases,
            Consumer<String> onMemberRemoved) {
        this.releases = releases;
        this.policy = policy;
        this.self = self;
        this.site = site;
        this.onMemberRemoved = onMemberRemoved;
        this.members = new MemberTable<>(self);
    }

    /** Takes a message that a member has sent about itself: a report or a farewell. */
    public void receiveNews(ControlMessage.StatusMessage news) {
        switch (news) {
            case NodeReport r -> {
                synchronized (members) {
                    reportCache.store(r, nowMillis());
                }
                step(new MemberTable.Event.ReceivedEntry<>(toEntry(r)));
            }
            case ControlMessage.Farewell f ->
                step(new MemberTable.Event.ReceivedEntry<>(GossipEntry.farewell(f.name(), f.incarnation())));
        }
    }

    /** Takes gossip: entries that a member has sent about several members. */
    void receiveGossip(List<GossipEntry<NodeReport>> entries) {
        entries.forEach(entry -> step(new MemberTable.Event.ReceivedEntry<>(entry)));
    }

    /** Takes the level of automation that a node applies. */
    void receiveAutomation(ControlMessage.AutomationNews news) {
        if (automation.size() < MemberTable.MAX_MEMBERS || automation.containsKey(news.name())) {
            automation.put(news.name(), news);
        }
    }

    /** Returns the level of automation that the sender of a report applies; empty if the level is unknown. */
    public String automationOf(NodeReport report) {
        if (report.name().equals(self) && !report.observer()) {
            return policy.get().automation();
        }
        ControlMessage.AutomationNews news = automation.get(report.name());
        return news != null && news.incarnation() == report.incarnation() ? news.level() : "";
    }

    /** Returns whether an incarnation of a member has sent a farewell. */
    public boolean hasLeft(String name, long incarnation) {
        return leftIncarnations.getOrDefault(name, -1L) >= incarnation;
    }

    private void storeFarewell(GossipEntry<NodeReport> farewell) {
        if (leftIncarnations.size() >= MemberTable.MAX_MEMBERS) {
            leftIncarnations.clear();
        }
        leftIncarnations.merge(farewell.name(), farewell.incarnation(), Math::max);
    }

    /** Takes a new report of this member itself. */
    public void updateOwnReport(NodeReport report) {
        synchronized (members) {
            reportCache.store(report, nowMillis());
        }
        step(new MemberTable.Event.OwnReport<>(toEntry(report)));
    }

    private static GossipEntry<NodeReport> toEntry(NodeReport r) {
        return GossipEntry.ofReport(r.name(), r.incarnation(), r.sequence(), r.changes(), r.withoutLists());
    }

    /** Takes the names of members that are no longer in the JGroups view. */
    void removeMembers(Set<String> names) {
        step(new MemberTable.Event.MissingMembers<>(names));
    }

    void tick() {
        step(new MemberTable.Event.Tick<>());
        synchronized (members) {
            reportCache.removeOld(nowMillis());
        }
    }

    /** Records that the content of snapshots has changed. */
    public void markChanged() {
        changed = true;
    }

    /** Returns the entries for the next gossip message to one other member. */
    List<GossipEntry<NodeReport>> gossipWindow() {
        synchronized (members) {
            return members.window(MemberTable.WINDOW_ENTRIES, nowMillis());
        }
    }

    /** Returns the entries of this site that other sites receive: the nodes with the most unused processor power. */
    List<GossipEntry<NodeReport>> nodesWithIdleCpu(String site) {
        synchronized (members) {
            return members.best(
                    r -> r.site().equals(site)
                            && !r.observer()
                            && r.availability().isOpen(),
                    Comparator.comparingDouble(r -> -r.reading().idleCapacity()),
                    MemberTable.WINDOW_ENTRIES,
                    nowMillis());
        }
    }

    /**
     * Returns the min incarnation that other members accept from this member. An incarnation is normally the start time
     * of a member. If the clock was set back, the start time is too low, and this value is used instead.
     */
    long minIncarnation() {
        return minIncarnation;
    }

    /** After its farewell, a member must not contradict the news of its departure. It would count as dead then. */
    void setDeparted(boolean isDeparted) {
        hasDeparted = isDeparted;
    }

    /** Returns whether this member has sent its farewell, and must send no further news. */
    boolean hasDeparted() {
        return hasDeparted;
    }

    /** Lets the next news of this member count as later than all news with this incarnation. */
    void exceedIncarnation(long known) {
        minIncarnation = Math.min(GossipEntry.MAX_INCARNATION, known + 1);
    }

    private void step(MemberTable.Event<NodeReport> event) {
        if (event instanceof MemberTable.Event.ReceivedEntry<NodeReport> news
                && news.entry().isFarewell()) {
            storeFarewell(news.entry());
        }
        List<MemberTable.Effect> effects;
        synchronized (members) {
            effects = members.step(event, nowMillis());
        }
        changed = true;
        effects.forEach(this::handle);
    }

    private void handle(MemberTable.Effect effect) {
        switch (effect) {
            case MemberTable.Effect.Appeared e ->
                LOG.info(LogEvent.MEMBER_APPEARED, "{}: member {} appeared", self, e.name());
            case MemberTable.Effect.Restarted e ->
                LOG.info(LogEvent.MEMBER_RESTARTED, "{}: member {} was restarted", self, e.name());
            case MemberTable.Effect.Departed e -> {
                LOG.info(LogEvent.MEMBER_LEFT, "{}: member {} left the cluster", self, e.name());
                onMemberRemoved.accept(e.name());
            }
            case MemberTable.Effect.Forgotten e -> {
                LOG.warn(
                        LogEvent.MEMBER_LOST,
                        "{}: member {} removed: no news for {} s",
                        self,
                        e.name(),
                        e.silentMillis() / 1000);
                onMemberRemoved.accept(e.name());
            }
            case MemberTable.Effect.HigherIncarnationNeeded _ when hasDeparted -> {}
            case MemberTable.Effect.HigherIncarnationNeeded e -> {
                LOG.info(
                        LogEvent.MEMBER_RESTARTED,
                        "{}: other members have later news of this node, incarnation {}; using a higher one",
                        self,
                        e.incarnation());
                exceedIncarnation(e.incarnation());
            }
            case MemberTable.Effect.Ignored e -> LOG.debug("{}: old news of {} ignored", self, e.name());
        }
    }

    /**
     * Returns the latest reports of all known members. A report contains the member's lists of processes and moves if
     * the member has sent them. The age in a row is the age of the figures, not of the lists.
     */
    public List<MemberTable.Row<NodeReport>> rows() {
        synchronized (members) {
            long now = nowMillis();
            List<MemberTable.Row<NodeReport>> rows = members.rows(now);
            rows.forEach(this::storeSite);
            return rows.stream()
                    .map(row ->
                            new MemberTable.Row<>(row.name(), reportCache.withCachedLists(row, now), row.ageMillis()))
                    .toList();
        }
    }

    /**
     * Remembers which site a member of another site belongs to. A detached site sends no news, but some of its guests
     * may still run here. These guests must still be counted for their site.
     */
    private void storeSite(MemberTable.Row<NodeReport> row) {
        if (row.report().site().equals(site)) {
            foreignSites.remove(row.name());
        } else if (foreignSites.size() < MemberTable.MAX_MEMBERS) {
            foreignSites.put(row.name(), row.report().site());
        }
    }

    /**
     * Returns the other nodes whose lists of processes and moves are older than {@code millis}. The node with the
     * oldest lists comes first. Observers are left out.
     */
    List<String> membersWithListsOlderThan(long millis) {
        synchronized (members) {
            long now = nowMillis();
            return members.rows(now).stream()
                    .filter(row -> !row.name().equals(self) && !row.report().observer())
                    .filter(row -> reportCache.ageMillis(row, now) > millis)
                    .sorted(Comparator.comparingLong(row -> -reportCache.ageMillis(row, now)))
                    .map(MemberTable.Row::name)
                    .toList();
        }
    }

    /** Returns the members whose complete lists are missing or older than the given ages; see {@link ReportCache}. */
    List<String> membersWithIncompleteLists(long maxAgeMillis, long maxAgeAfterChangeMillis) {
        synchronized (members) {
            return reportCache.incomplete(maxAgeMillis, maxAgeAfterChangeMillis, nowMillis());
        }
    }

    /** Takes a report with all processes that a member has sent on request. */
    void receiveCompleteLists(NodeReport report) {
        synchronized (members) {
            reportCache.store(report, nowMillis());
        }
        changed = true;
    }

    /** Returns the latest measurements of a visible member. */
    public Optional<NodeReading> readingOf(String member) {
        synchronized (members) {
            return members.row(member, nowMillis()).map(row -> row.report().reading());
        }
    }

    /** Returns the number of visible members. */
    int size() {
        synchronized (members) {
            return members.rows(nowMillis()).size();
        }
    }

    public ClusterSnapshot snapshot() {
        return snapshot(report -> report);
    }

    /** Returns a snapshot of the reports as {@code view} changes them. */
    ClusterSnapshot snapshot(UnaryOperator<NodeReport> view) {
        List<MemberTable.Row<NodeReport>> rows = rows().stream()
                .map(row -> new MemberTable.Row<>(row.name(), view.apply(row.report()), row.ageMillis()))
                .toList();
        Map<String, String> siteOfMember;
        synchronized (members) {
            siteOfMember = Map.copyOf(foreignSites);
        }
        return SnapshotAssembly.of(
                Instant.now(), self, site, rows, policy.get(), siteOfMember, this::automationOf, releases);
    }

    /** Returns the latest report of a home node about one of its processes. */
    public Optional<HomeReport> homeReport(String node, int pid) {
        return homeReports(node).stream().filter(home -> home.pid() == pid).findFirst();
    }

    /** Returns the latest reports of a home node about its processes. */
    public List<HomeReport> homeReports(String node) {
        synchronized (members) {
            long now = nowMillis();
            return members.row(node, now)
                    .map(row -> reportCache.withCachedLists(row, now).homes())
                    .orElse(List.of());
        }
    }

    /** Calls a listener on the thread of the heartbeat when snapshots have changed. */
    Operator.Subscription subscribe(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /** Calls the listeners if something has changed. */
    void publish() {
        if (!changed || listeners.isEmpty()) {
            return;
        }
        changed = false;
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException broken) {
                LOG.error(LogEvent.INTERNAL_ERROR, "a snapshot listener failed, it will get the next snapshot", broken);
            }
        }
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
