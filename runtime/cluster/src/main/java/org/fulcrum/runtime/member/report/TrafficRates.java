package org.fulcrum.runtime.member.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.guest.pending.CallTotals;
import org.fulcrum.runtime.linux.measure.RecentRate;
import org.fulcrum.runtime.member.membership.Heartbeat;
import org.fulcrum.runtime.move.Engine;

/**
 * Calculates how many system calls each guest of this node sends to its home node per second, and how long the guest
 * waits for them. Not thread-safe.
 */
final class TrafficRates {
    private static final double NANOS_PER_SECOND = 1e9;

    private Map<ProcessKey, GuestRates> previous = Map.of();

    private static final class GuestRates {
        final int pid;
        final RecentRate calls;
        final RecentRate bytes;
        final RecentRate waited;
        CallTotals totals = CallTotals.NONE;
        CallTraffic traffic = CallTraffic.NONE;

        /** Starts the rates of a new guest. The guest is assumed to have arrived one heartbeat ago. */
        GuestRates(int pid, long nowNanos) {
            this.pid = pid;
            long since = nowNanos - Heartbeat.PERIOD_MILLIS * 1_000_000;
            calls = new RecentRate(since);
            bytes = new RecentRate(since);
            waited = new RecentRate(since);
        }

        void add(long now, CallTotals newTotals) {
            traffic = new CallTraffic(
                    calls.add(now, (double) newTotals.calls() - totals.calls()) * NANOS_PER_SECOND,
                    bytes.add(now, (double) newTotals.bytes() - totals.bytes()) * NANOS_PER_SECOND,
                    waited.add(now, (double) newTotals.waitedNanos() - totals.waitedNanos()));
            totals = newTotals;
        }
    }

    /** Updates the rates from the current counters of all guests. */
    void measure(List<Engine.GuestProcess> guests, long nowNanos) {
        Map<ProcessKey, GuestRates> current = new HashMap<>();
        for (Engine.GuestProcess guest : guests) {
            GuestRates last = previous.get(guest.key());
            GuestRates rates =
                    last != null && last.pid == guest.localPid() ? last : new GuestRates(guest.localPid(), nowNanos);
            rates.add(nowNanos, guest.calls());
            current.put(guest.key(), rates);
        }
        previous = current;
    }

    /** Returns the rates of a guest at the latest measurement. */
    CallTraffic of(ProcessKey guest) {
        GuestRates rates = previous.get(guest);
        return rates == null ? CallTraffic.NONE : rates.traffic;
    }
}
