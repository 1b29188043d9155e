package org.fulcrum.runtime.member.membership;

import java.util.List;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Compares the processor features of all nodes. Observers do not count.
 *
 * @param common features that every node has
 * @param union features of at least one node
 */
public record CpuBaseline(CpuFeatures common, CpuFeatures union) {
    public static CpuBaseline of(List<MemberTable.Row<NodeReport>> rows) {
        List<CpuFeatures> nodes = rows.stream()
                .filter(row -> !row.report().observer())
                .map(row -> row.report().cpu())
                .toList();
        CpuFeatures none = CpuFeatures.NONE;
        return new CpuBaseline(
                nodes.stream().reduce(CpuFeatures::and).orElse(none),
                nodes.stream().reduce(none, CpuFeatures::or));
    }
}
