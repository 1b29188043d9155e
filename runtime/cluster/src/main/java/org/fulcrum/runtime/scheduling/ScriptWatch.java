package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.HomeStay;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.linux.proc.ProcStat;

/**
 * Keeps scripts at home: processes whose ended children have recently used more processor time than the process itself.
 * The demand cannot reveal a script. On a crowded node, a shell waits for a processor after each short command, and so
 * seems to compute. Runs on the heartbeat's thread.
 */
public final class ScriptWatch {
    private static final long STAY_MILLIS = 5_000;
    private static final ProcStat NOT_STARTED = new ProcStat('R', 0, 0, 0, 0, 0);

    private final PeerEstimates estimates;
    private Map<Integer, ProcStat> previous = Map.of();

    /** Creates a watch that stores its findings in {@code estimates}. */
    public ScriptWatch(PeerEstimates estimates) {
        this.estimates = estimates;
    }

    /** Checks the processes at home that seem to compute. */
    public void update(NodeReport own) {
        Map<Integer, ProcStat> current = new HashMap<>();
        for (HomeReport home : own.homes()) {
            if (home.residency() == Residency.AT_HOME && home.demand() >= ProcessView.MIN_DEMAND) {
                ProcStat.of(home.pid()).ifPresent(stat -> current.put(home.pid(), stat));
            }
        }
        current.forEach((pid, now) -> {
            ProcStat before = previous.getOrDefault(pid, NOT_STARTED);
            if (now.childTicks() - before.childTicks() > now.cpuTicks() - before.cpuTicks()) {
                estimates.addShortStayReason(
                        new ProcessKey(own.name(), pid).toString(), HomeStay.CHILDREN_WORK, STAY_MILLIS);
            }
        });
        previous = current;
    }
}
