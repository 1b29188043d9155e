package org.fulcrum.runtime.core.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest news about each member of the cluster, by name. Selects the entries that are sent to other members next.
 * The age of an entry decides whether the entry is sent and when it is removed. The table changes only through
 * {@link #step} and {@link #window}.
 *
 * @param <N> type of the news that a member publishes about itself
 */
public final class MemberTable<N> {
    /** Time between two gossip windows of a node, in milliseconds. */
    public static final long PERIOD_MILLIS = 1_000;

    /** Max number of entries in a gossip window, with the sender's own entry. */
    public static final int WINDOW_ENTRIES = 32;

    /** Max number of members in the table. News about further members is ignored. */
    public static final int MAX_MEMBERS = 16_384;

    private final String self;
    private final TreeMap<String, Entry<N>> entries = new TreeMap<>();

    /** State of a member in this table. */
    private enum MemberState {
        /** The member is known and has sent recent news. */
        LIVE,
        /**
         * The member is missing in the JGroups view, the list of connected members. Its entry is not sent to others.
         * The member is hidden after {@link AgeLimits#MIN_FORGET_MILLIS} without news. Other silent members can stay
         * visible longer.
         */
        SUSPECT,
        /**
         * The member was silent for too long and is hidden. Its entry is still stored, so that old news does not make
         * the member visible again.
         */
        HIDDEN,
        /** The member left on purpose. It is hidden from operators, but still gossiped until all members know. */
        LEFT
    }

    /**
     * A member's entry.
     *
     * @param latest the news
     * @param publishedAtMillis time when the member published the news, by this node's clock
     * @param state state of the member
     * @param urgentSends number of gossip windows in which this entry is still sent before others
     */
    private record Entry<N>(GossipEntry<N> latest, long publishedAtMillis, MemberState state, int urgentSends) {
        long ageMillis(long nowMillis) {
            return Math.max(0, nowMillis - publishedAtMillis);
        }

        Entry<N> withStatus(MemberState other) {
            return new Entry<>(latest, publishedAtMillis, other, 0);
        }

        boolean isVisible() {
            return state == MemberState.LIVE || state == MemberState.SUSPECT;
        }

        boolean isGossiped() {
            return state == MemberState.LIVE || state == MemberState.LEFT;
        }
    }

    /** An event that can change the table. */
    public sealed interface Event<N> {
        /** This node has published news about itself. */
        record OwnReport<N>(GossipEntry<N> entry) implements Event<N> {}

        /** Another member has sent news, about itself or about any member. */
        record ReceivedEntry<N>(GossipEntry<N> entry) implements Event<N> {}

        /** These members are missing in the JGroups view, the list of connected members. They may still be running. */
        record MissingMembers<N>(Set<String> names) implements Event<N> {}

        /** Time has passed: the table must remove old entries. */
        record Tick<N>() implements Event<N> {}
    }

    /** A change that the caller may want to report to the operator. */
    public sealed interface Effect {
        /** The table has received the first news about a member. */
        record Appeared(String name) implements Effect {}

        /** A member was restarted. */
        record Restarted(String name) implements Effect {}

        /** A member left on purpose. */
        record Departed(String name) implements Effect {}

        /** A member was silent for too long and is now hidden. */
        record Forgotten(String name, long silentMillis) implements Effect {}

        /** Received news was ignored, because it was already known, was too old, or exceeded {@link #MAX_MEMBERS}. */
        record Ignored(String name) implements Effect {}

        /**
         * Other members have news about this node that this node has not published. The news is from an earlier start
         * of this node with a faster clock, or it states that this node has left. This node must now use a higher
         * incarnation than the given one. Otherwise the others ignore its news.
         */
        record HigherIncarnationNeeded(long incarnation) implements Effect {}
    }

    /**
     * A visible member.
     *
     * @param name name of the member
     * @param report latest news about the member
     * @param ageMillis age of the news, in milliseconds
     * @param <N> type of the news
     */
    public record Row<N>(String name, N report, long ageMillis) {}

    /** Creates the empty table of the node {@code self}. */
    public MemberTable(String self) {
        this.self = self;
    }

    /** Applies an event to the table. The time {@code nowMillis} can come from any monotonic clock. */
    public List<Effect> step(Event<N> event, long nowMillis) {
        return switch (event) {
            case Event.OwnReport<N> own -> storeOwn(own.entry(), nowMillis);
            case Event.ReceivedEntry<N> heard ->
                heard.entry().name().equals(self)
                        ? checkReceivedOwn(heard.entry())
                        : storeReceived(heard.entry(), nowMillis);
            case Event.MissingMembers<N> lost -> markSuspect(lost.names());
            case Event.Tick<N> tick -> removeOld(nowMillis);
        };
    }

    /** Returns one member, if it is visible. */
    public Optional<Row<N>> row(String name, long nowMillis) {
        return Optional.ofNullable(entries.get(name))
                .filter(Entry::isVisible)
                .flatMap(e -> e.latest.report().map(news -> new Row<>(name, news, e.ageMillis(nowMillis))));
    }

    /** Returns all visible members, ordered by name. */
    public List<Row<N>> rows(long nowMillis) {
        List<Row<N>> rows = new ArrayList<>(entries.size());
        entries.forEach((name, e) -> {
            if (e.isVisible()) {
                e.latest.report().ifPresent(news -> rows.add(new Row<>(name, news, e.ageMillis(nowMillis))));
            }
        });
        return rows;
    }

    /**
     * Returns the entries to send to another node now. The own entry comes first, then urgent entries, then the newest
     * ones. Each call lowers the urgency of the returned urgent entries.
     *
     * @param maxEntries max number of entries, at least 1
     */
    public List<GossipEntry<N>> window(int maxEntries, long nowMillis) {
        long maxAgeMillis = AgeLimits.maxSharedAgeMillis(entries.size());
        List<Entry<N>> chosen = entries.values().stream()
                .filter(e -> e.isGossiped() && (isOwn(e) || e.ageMillis(nowMillis) <= maxAgeMillis))
                .sorted(Comparator.comparing((Entry<N> e) -> !isOwn(e))
                        .thenComparingInt(e -> -e.urgentSends)
                        .thenComparingLong(e -> e.ageMillis(nowMillis))
                        .thenComparing(e -> e.latest.name()))
                .limit(maxEntries)
                .toList();
        chosen.stream().filter(e -> e.urgentSends > 0).forEach(this::lowerUrgency);
        return chosen.stream().map(e -> toGossipEntry(e, nowMillis)).toList();
    }

    /**
     * Returns at most {@code maxEntries} visible members with recent news, the best first. The result is sent to other
     * sites, which do not take part in this site's gossip.
     */
    public List<GossipEntry<N>> best(Predicate<N> filter, Comparator<N> order, int maxEntries, long nowMillis) {
        long maxAgeMillis = AgeLimits.maxSharedAgeMillis(entries.size());
        return entries.values().stream()
                .filter(e -> e.isVisible()
                        && e.ageMillis(nowMillis) <= maxAgeMillis
                        && e.latest.report().filter(filter).isPresent())
                .sorted(Comparator.comparing((Entry<N> e) -> e.latest.report().orElseThrow(), order))
                .limit(maxEntries)
                .map(e -> toGossipEntry(e, nowMillis))
                .toList();
    }

    private boolean isOwn(Entry<N> e) {
        return e.latest.name().equals(self);
    }

    private void lowerUrgency(Entry<N> e) {
        entries.put(e.latest.name(), new Entry<>(e.latest, e.publishedAtMillis, e.state, e.urgentSends - 1));
    }

    private GossipEntry<N> toGossipEntry(Entry<N> e, long nowMillis) {
        GossipEntry<N> stored = e.latest;
        return new GossipEntry<>(
                stored.name(),
                stored.incarnation(),
                stored.sequence(),
                stored.changes(),
                e.ageMillis(nowMillis),
                stored.report());
    }

    private List<Effect> storeOwn(GossipEntry<N> entry, long nowMillis) {
        entries.put(self, new Entry<>(entry, nowMillis, MemberState.LIVE, 0));
        return List.of();
    }

    /**
     * Handles news about this node that another member has sent. The news is never stored. If it is newer than this
     * node's own news, this node must use a higher incarnation.
     */
    private List<Effect> checkReceivedOwn(GossipEntry<N> received) {
        Entry<N> own = entries.get(self);
        return own != null
                        && received.compareTime(own.latest) > 0
                        && received.incarnation() <= GossipEntry.MAX_INCARNATION
                ? List.of(new Effect.HigherIncarnationNeeded(received.incarnation()))
                : List.of();
    }

    private List<Effect> storeReceived(GossipEntry<N> received, long nowMillis) {
        Entry<N> known = entries.get(received.name());
        int newer = known == null ? 1 : received.compareTime(known.latest);
        if (newer < 0 || !isAccepted(received, known)) {
            return List.of(new Effect.Ignored(received.name()));
        }
        if (newer == 0 && known != null) {
            entries.put(received.name(), withOlderTime(known, nowMillis - received.ageMillis()));
            return List.of(new Effect.Ignored(received.name()));
        }
        MemberState state = received.isFarewell() ? MemberState.LEFT : MemberState.LIVE;
        int urgent = isUrgent(received, known) ? AgeLimits.urgentSends(entries.size() + 1) : 0;
        entries.put(received.name(), new Entry<>(received, nowMillis - received.ageMillis(), state, urgent));
        return effects(received, known);
    }

    /**
     * Updates the age of an entry after the same news has arrived again. The time on the network is not counted in an
     * age, so the greater age is more accurate. The age of an entry never decreases.
     */
    private static <N> Entry<N> withOlderTime(Entry<N> e, long publishedAtMillis) {
        return new Entry<>(e.latest, Math.min(e.publishedAtMillis, publishedAtMillis), e.state, e.urgentSends);
    }

    /**
     * Returns whether received news is accepted. News that is too old to be sent is also too old to be accepted: it may
     * describe a member that has already been removed.
     */
    private boolean isAccepted(GossipEntry<N> received, @Nullable Entry<N> known) {
        boolean faded = known != null && known.state == MemberState.HIDDEN;
        long maxAgeMillis = faded ? AgeLimits.MIN_FORGET_MILLIS / 2 : AgeLimits.maxSharedAgeMillis(entries.size());
        return received.ageMillis() <= maxAgeMillis
                && received.incarnation() >= 0
                && received.incarnation() <= GossipEntry.MAX_INCARNATION
                && (known != null || entries.size() < MAX_MEMBERS);
    }

    private static <N> boolean isUrgent(GossipEntry<N> received, @Nullable Entry<N> known) {
        return received.isFarewell()
                || (known != null
                        && known.latest.incarnation() == received.incarnation()
                        && received.changes() > known.latest.changes());
    }

    private static <N> List<Effect> effects(GossipEntry<N> received, @Nullable Entry<N> known) {
        boolean wasShown = known != null && known.isVisible();
        if (received.isFarewell()) {
            return wasShown ? List.of(new Effect.Departed(received.name())) : List.of();
        }
        if (known == null || !wasShown) {
            return List.of(new Effect.Appeared(received.name()));
        }
        return known.latest.incarnation() == received.incarnation()
                ? List.of()
                : List.of(new Effect.Restarted(received.name()));
    }

    private List<Effect> markSuspect(Set<String> names) {
        names.forEach(name -> entries.computeIfPresent(
                name, (n, e) -> e.state == MemberState.LIVE && !isOwn(e) ? e.withStatus(MemberState.SUSPECT) : e));
        return List.of();
    }

    private List<Effect> removeOld(long nowMillis) {
        long limit = AgeLimits.forgetMillis(entries.size());
        List<Effect> effects = new ArrayList<>();
        entries.entrySet().removeIf(e -> isExpired(e.getValue(), limit, nowMillis, effects));
        entries.replaceAll((name, e) -> hideIfSilent(e, nowMillis, effects));
        return effects;
    }

    private boolean isExpired(Entry<N> e, long limitMillis, long nowMillis, List<Effect> effects) {
        boolean over = !isOwn(e) && e.ageMillis(nowMillis) > limitMillis;
        if (over && e.isVisible()) {
            effects.add(new Effect.Forgotten(e.latest.name(), e.ageMillis(nowMillis)));
        }
        return over;
    }

    private Entry<N> hideIfSilent(Entry<N> e, long nowMillis, List<Effect> effects) {
        if (e.state != MemberState.SUSPECT || e.ageMillis(nowMillis) <= AgeLimits.MIN_FORGET_MILLIS) {
            return e;
        }
        effects.add(new Effect.Forgotten(e.latest.name(), e.ageMillis(nowMillis)));
        return e.withStatus(MemberState.HIDDEN);
    }
}
