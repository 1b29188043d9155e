package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.wire.Frames;

/**
 * Finds one mailbox and connects to its node. Starts at the node where the mailbox was last, or else at the home node
 * of its owner. Follows the answers from node to node. If they lead nowhere, the owner may have left with its job, and
 * the whole site is asked. Not thread-safe.
 */
final class MailboxSearch {
    /** Max number of nodes that one search asks. If the mailbox keeps moving, the caller starts a new search later. */
    private static final int MAX_HOPS = 6;

    private static final long MAX_SURVEY_PAUSE_NANOS = 5_000_000_000L;

    /**
     * A former home may be off. The timeout for answers doubles with each search that finds nothing, so that slow nodes
     * count too.
     */
    private static final long FIRST_TIMEOUT_NANOS = 250_000_000;

    private static final long MAX_TIMEOUT_NANOS = 32_000_000_000L;

    private final PostOffice office;
    private final MailboxQuery query;
    private Optional<String> lastNode = Optional.empty();

    /** Where the owner has gone with its job, as a former home or a survey has last reported. */
    private Optional<String> newHome = Optional.empty();

    private long timeoutNanos = FIRST_TIMEOUT_NANOS;
    private long nextSurveyNanos = System.nanoTime();
    private boolean isDeniedByHome;

    /** True if the host of the owner has not answered in time. */
    private boolean hasMissedAnswer;

    MailboxSearch(PostOffice office, MailboxQuery query) {
        this.office = office;
        this.query = query;
    }

    /** Result of a search: a stream to the mailbox's node, or the reason why there is no stream. */
    record SearchResult(Optional<SocketBytes> stream, MailboxLocation.Code code) {}

    /** Searches for the mailbox and connects to its node. */
    SearchResult find() {
        List<String> first = Stream.of(
                        Optional.of(office.nodeName()).filter(_ -> office.isOfMovedJob(query.receiver())),
                        lastNode,
                        newHome,
                        Optional.of(query.receiver().home()))
                .flatMap(Optional::stream)
                .toList();
        lastNode = Optional.empty();
        isDeniedByHome = false;
        hasMissedAnswer = false;
        try {
            Optional<SearchResult> result = follow(first);
            result = result.isPresent() ? result : survey();
            timeoutNanos = result.isPresent() && !hasMissedAnswer
                    ? FIRST_TIMEOUT_NANOS
                    : Math.min(2 * timeoutNanos, MAX_TIMEOUT_NANOS);
            return result.orElse(notFound(MailboxLocation.Code.UNKNOWN));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return notFound(MailboxLocation.Code.UNKNOWN);
        }
    }

    /** Returns nothing if no node knows the owner. */
    private Optional<SearchResult> follow(List<String> first) throws InterruptedException {
        Deque<String> next = new ArrayDeque<>(first);
        Set<String> asked = new HashSet<>();
        boolean hasOwner = false;
        while (!next.isEmpty() && asked.size() < MAX_HOPS) {
            String node = next.pop();
            if (!asked.add(node)) {
                continue;
            }
            Optional<MailboxLocation> answer = office.survey().ask(node, query, timeoutNanos);
            if (answer.isEmpty()) {
                hasMissedAnswer |= hasOwner;
                continue;
            }
            MailboxLocation location = answer.get();
            if (location.isDisowned()) {
                isDeniedByHome |= location.code() == MailboxLocation.Code.ENDED;
                if (!location.node().equals(node)) {
                    newHome = Optional.of(location.node());
                }
                next.push(location.node());
                continue;
            }
            switch (location.code()) {
                case HERE -> {
                    return Optional.of(connect(node, location));
                }
                case ENDED -> {
                    return Optional.of(notFound(MailboxLocation.Code.ENDED));
                }
                case ELSEWHERE -> {
                    hasOwner = true;
                    next = new ArrayDeque<>(List.of(location.node()));
                }
                case UNKNOWN -> hasOwner |= node.equals(query.receiver().home());
            }
        }
        return hasOwner ? Optional.of(notFound(MailboxLocation.Code.UNKNOWN)) : Optional.empty();
    }

    /**
     * The new home of a job may be restarting its runtime. So for a moved job, only a witness proves that an owner has
     * ended.
     */
    private Optional<SearchResult> survey() throws InterruptedException {
        if (System.nanoTime() - nextSurveyNanos < 0) {
            return Optional.empty();
        }
        MailboxSurvey.Result result = office.survey().find(query, timeoutNanos);
        nextSurveyNanos = System.nanoTime() + Math.min(timeoutNanos - FIRST_TIMEOUT_NANOS, MAX_SURVEY_PAUSE_NANOS);
        if (result.node().isPresent()) {
            newHome = result.node();
            return follow(List.of(newHome.get()));
        }
        boolean hasEnded =
                isDeniedByHome && result.isComplete() && newHome.isEmpty() && !office.isOfMovedJob(query.sender());
        return hasEnded ? Optional.of(notFound(MailboxLocation.Code.ENDED)) : Optional.empty();
    }

    private SearchResult connect(String node, MailboxLocation location) {
        try {
            SocketBytes stream = new SocketBytes(office.server()
                    .client()
                    .open(location.host(), location.port(), location.token(), Frames.PURPOSE_MAIL));
            lastNode = Optional.of(node);
            return new SearchResult(Optional.of(stream), MailboxLocation.Code.HERE);
        } catch (IOException unreachable) {
            return notFound(MailboxLocation.Code.UNKNOWN);
        }
    }

    private static SearchResult notFound(MailboxLocation.Code code) {
        return new SearchResult(Optional.empty(), code);
    }
}
