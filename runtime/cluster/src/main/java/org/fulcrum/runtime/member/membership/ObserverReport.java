package org.fulcrum.runtime.member.membership;

import java.util.List;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.NodeReading;

/** The report of an observer. The report only shows that the observer is a member of the cluster. */
public record ObserverReport(String name, String site, long incarnation) implements SelfReport {
    @Override
    public void measure() {
        // an observer runs no processes, so there is nothing to measure
    }

    @Override
    public NodeReport report(long sequence) {
        return new NodeReport(
                name,
                incarnation,
                sequence,
                true,
                "",
                NodeReading.NONE,
                List.of(),
                List.of(),
                List.of(),
                0,
                CpuFeatures.NONE,
                0,
                NodeAvailability.OPEN,
                List.of(),
                site,
                List.of(),
                0);
    }
}
