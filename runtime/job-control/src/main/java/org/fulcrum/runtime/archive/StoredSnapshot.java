package org.fulcrum.runtime.archive;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.SnapshotAssembly;
import org.fulcrum.runtime.member.membership.Visibility;

/** The reports of all nodes at one time. The names of the components are the keys of the stored format. */
record StoredSnapshot(
        long timeMillis, List<StoredNode> nodes, List<Loss> losses, StoredPolicy policy, List<Roster> rosters) {

    private static final WireCodec CODEC = new WireCodec();

    /** A node. {@code report} is its report as a control message, in hexadecimal. */
    record StoredNode(long ageMillis, String automation, String report) {

        StoredNode {
            PackedJson.requireFields(automation, report);
        }

        static Optional<StoredNode> of(long ageMillis, String automation, NodeReport report) {
            try {
                return Optional.of(
                        new StoredNode(ageMillis, automation, HexFormat.of().formatHex(CODEC.encode(report))));
            } catch (WireException tooLong) {
                NodeReport figures = report.withoutLists();
                return figures.equals(report) ? Optional.empty() : of(ageMillis, automation, figures);
            }
        }

        Optional<NodeReport> decoded() {
            try {
                byte[] bytes = HexFormat.of().parseHex(report);
                return CODEC.decode(bytes, 0, bytes.length) instanceof NodeReport node
                        ? Optional.of(node)
                        : Optional.empty();
            } catch (WireException | IllegalArgumentException damaged) {
                return Optional.empty();
            }
        }
    }

    /** The components of {@link PolicySnapshot}. */
    record StoredPolicy(
            String automation,
            int aggressiveness,
            Map<String, String> settings,
            long version,
            String changedBy,
            long sinceMillis) {

        StoredPolicy {
            PackedJson.requireFields(automation, settings, changedBy);
        }
    }

    StoredSnapshot {
        PackedJson.requireFields(nodes, losses, policy);
        rosters = Objects.requireNonNullElse(rosters, List.of()); // release 0.2 omits this key
    }

    static StoredSnapshot of(
            long timeMillis,
            List<MemberTable.Row<NodeReport>> rows,
            Function<NodeReport, String> automation,
            List<Loss> losses,
            PolicySnapshot p,
            List<Roster> rosters) {
        List<StoredNode> nodes = rows.stream()
                .filter(row -> !row.report().observer())
                .flatMap(row -> StoredNode.of(row.ageMillis(), automation.apply(row.report()), row.report()).stream())
                .toList();
        return new StoredSnapshot(
                timeMillis,
                nodes,
                losses,
                new StoredPolicy(
                        p.automation(),
                        p.aggressiveness(),
                        p.settings(),
                        p.version(),
                        p.changedBy(),
                        p.since().toEpochMilli()),
                rosters);
    }

    StoredSnapshot visibleTo(Visibility view) {
        List<StoredNode> visible = nodes.stream()
                .flatMap(node -> node
                        .decoded()
                        .flatMap(report -> StoredNode.of(node.ageMillis, node.automation, view.apply(report)))
                        .stream())
                .toList();
        return new StoredSnapshot(
                timeMillis,
                visible,
                losses.stream().map(loss -> loss.visibleTo(view)).toList(),
                policy,
                rosters.stream().map(roster -> roster.visibleTo(view)).toList());
    }

    ClusterSnapshot toSnapshot(String self, String site, Visibility view) {
        List<MemberTable.Row<NodeReport>> rows = new ArrayList<>();
        Map<String, String> automation = new HashMap<>();
        nodes.forEach(node -> node.decoded().ifPresent(report -> {
            rows.add(new MemberTable.Row<>(report.name(), view.apply(report), node.ageMillis));
            automation.put(report.name(), node.automation);
        }));
        PolicySnapshot then = new PolicySnapshot(
                policy.automation,
                policy.aggressiveness,
                policy.settings,
                policy.version,
                policy.changedBy,
                Instant.ofEpochMilli(policy.sinceMillis));
        return Loss.addTo(
                SnapshotAssembly.of(
                        Instant.ofEpochMilli(timeMillis),
                        self,
                        site,
                        rows,
                        then,
                        Map.of(),
                        report -> automation.getOrDefault(report.name(), ""),
                        member -> Optional.empty()),
                losses,
                view);
    }
}
