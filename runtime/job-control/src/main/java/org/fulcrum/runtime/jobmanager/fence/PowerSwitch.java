package org.fulcrum.runtime.jobmanager.fence;

import java.util.List;
import org.fulcrum.runtime.member.config.NodeConfig;

/** Switches nodes off, and tells the administrator. Thread-safe. */
public interface PowerSwitch {
    /**
     * Waits until a node is off, and returns false after a failure. The jobs are those whose leases have ended there.
     */
    boolean switchOff(String node, List<String> jobs, NodeConfig.FenceRules rules);

    /** Reports why a node stays on. */
    void reportSpared(String node, String cause);
}
