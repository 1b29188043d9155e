package org.fulcrum.runtime.cluster.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;

/**
 * Shortens the lists in a report, so that the report fits into one control message. Processes that do not fit are only
 * counted; a member that needs them sends a {@code ControlMessage.ListsQuestion}. The space is 20 KiB for guests, 12
 * KiB for moves and 28 KiB for processes whose home is this node. Guests have their own space, because only this node
 * can measure them. The newest moves are kept. Of the processes whose home is this node, those on other nodes are kept
 * first. The estimated sizes are never too small. All methods are pure functions.
 */
public final class ReportBudget {
    /** Max size of all lists together, bytes. A control message has at most 64 KiB. */
    static final int LISTS_BYTES = 60 * 1024;

    private static final int ACTIVITIES_BYTES = 12 * 1024;
    private static final int GUESTS_BYTES = 20 * 1024;
    private static final int HOME_NUMBER_BYTES = 104;
    private static final int GUEST_NUMBER_BYTES = 80;
    private static final int MOVE_NUMBER_BYTES = 32;
    private static final int ACTIVITY_NUMBER_BYTES = 74;

    private ReportBudget() {}

    public static NodeReport fit(NodeReport r) {
        List<GuestReport> guests = firstThatFit(GUESTS_BYTES, r.guests(), ReportBudget::size);
        List<Activity> activities = firstThatFit(ACTIVITIES_BYTES, r.activities(), ReportBudget::size);
        List<HomeReport> sorted = r.homes().stream()
                .sorted((a, b) ->
                        Boolean.compare(a.node().equals(r.name()), b.node().equals(r.name())))
                .toList();
        List<HomeReport> homes =
                firstThatFit(LISTS_BYTES - GUESTS_BYTES - ACTIVITIES_BYTES, sorted, ReportBudget::size);
        int leftOut = r.homes().size() - homes.size() + r.guests().size() - guests.size();
        return r.withLists(homes, guests, activities, leftOut);
    }

    private static <T> List<T> firstThatFit(int bytes, List<T> items, ToIntFunction<T> size) {
        List<T> fitting = new ArrayList<>();
        int remainingBytes = bytes;
        for (T item : items) {
            remainingBytes -= size.applyAsInt(item);
            if (remainingBytes < 0) {
                break;
            }
            fitting.add(item);
        }
        return fitting;
    }

    private static int size(HomeReport h) {
        return HOME_NUMBER_BYTES
                + bytes(h.user())
                + bytes(h.command())
                + bytes(h.node())
                + h.lastHomecomingCause().map(ReportBudget::bytes).orElse(0)
                + h.lastMove().map(ReportBudget::size).orElse(0);
    }

    private static int size(MoveCost m) {
        return MOVE_NUMBER_BYTES + bytes(m.from()) + bytes(m.to());
    }

    private static int size(GuestReport g) {
        return GUEST_NUMBER_BYTES + bytes(g.key().home());
    }

    private static int size(Activity a) {
        return ACTIVITY_NUMBER_BYTES
                + bytes(a.process().home())
                + bytes(a.from())
                + bytes(a.to())
                + a.result().map(ReportBudget::size).orElse(0);
    }

    private static int size(MoveResult result) {
        return switch (result) {
            case MoveResult.Moved m -> size(m.cost());
            case MoveResult.Refused r ->
                r.reasons().stream().mapToInt(ReportBudget::size).sum();
            case MoveResult.RolledBack r -> size(r.reason());
            case MoveResult.Lost l -> size(l.reason());
            case MoveResult.Ended e -> 0;
        };
    }

    private static int size(Reason reason) {
        return MOVE_NUMBER_BYTES + bytes(reason.code()) + bytes(reason.text());
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length + 2;
    }
}
