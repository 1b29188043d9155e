package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * The settings of an Apptainer starter. Its replacement and the new FUSE server get them, instead of the runtime's.
 *
 * @param limits as in {@link MemberSettings}
 * @param scheduling the policy and the niceness, as a struct sched_attr
 */
public record HelperSettings(
        @Numbered(1) List<Long> limits,
        @Numbered(2) int oomAdjustment,
        @Numbered(3) byte[] scheduling) {

    /** Reads a captured starter. Throws if it has Landlock rules. Its other threads have those of the first one. */
    public static HelperSettings read(TracedProcess starter) {
        MemberSettingsCalls.requireNoLandlockRules(starter, starter.leader());
        return new HelperSettings(
                ResourceLimits.all(starter.pid()),
                MemberSettingsCalls.oomAdjustment(starter.pid()),
                Scheduling.of(starter.pid()).attributes());
    }

    /** Applies the settings to an agent of root. A limit that the node cannot raise stays as it is. */
    public void applyTo(Agent agent) {
        agent.call(Nr.SETPRIORITY, 0, 0, 0); // the runtime has a higher priority
        Scheduling.apply(agent.localPid(), new ThreadScheduling(scheduling, new byte[0], 0));
        MemberSettingsCalls.adjustOomScore(agent, oomAdjustment);
        for (int i = 0; i < limits.size(); i += 2) {
            agent.call(Nr.SETRLIMIT, i / 2, longs(limits.get(i), limits.get(i + 1)));
        }
    }
}
