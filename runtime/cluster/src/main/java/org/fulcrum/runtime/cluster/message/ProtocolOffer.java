package org.fulcrum.runtime.cluster.message;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;

/**
 * The protocol versions and feature flags of a node. The home node and the target exchange their offers when the home
 * node asks for a place, before the program is frozen.
 *
 * @param features flags of the features that the node has; a node ignores flags that it does not know
 * @param required flags that the other node must have
 */
public record ProtocolOffer(NodeRelease release, List<String> features, List<String> required) {
    /**
     * The flags that this release has and requires.
     *
     * <pre>
     * file-hashes     compares files by stamps and hashes
     * image-sections  reads and writes an image as sections
     * mailboxes       migrates a mailbox with its program
     * page-rounds     sends and receives pages in rounds
     * precopy         copies memory while the program runs
     * reattach        reconnects a body to its restarted home node
     * </pre>
     */
    private static final List<String> FEATURES =
            List.of("file-hashes", "image-sections", "mailboxes", "page-rounds", "precopy", "reattach");

    /** The offer of this node. */
    public static final ProtocolOffer CURRENT = new ProtocolOffer(NodeRelease.CURRENT, FEATURES, FEATURES);

    /** Copies the lists. */
    public ProtocolOffer {
        features = List.copyOf(features);
        required = List.copyOf(required);
    }

    /** Returns why the node of this offer exchanges no programs with another node; empty if the two nodes fit. */
    public Optional<String> mismatch(String node, String otherNode, ProtocolOffer other) {
        return versionMismatch(node, otherNode, other.release)
                .or(() -> missingFeatures(node, otherNode, other))
                .or(() -> other.missingFeatures(otherNode, node, this));
    }

    /** Like {@link #mismatch}, for another node whose flags are unknown. */
    public Optional<String> versionMismatch(String node, String otherNode, NodeRelease other) {
        if (release.sharesProtocolWith(other)) {
            return Optional.empty();
        }
        return Optional.of(bothReleases(node, otherNode, other) + ", so they exchange no programs; upgrade "
                + (release.maxProtocol() < other.maxProtocol() ? node : otherNode));
    }

    private Optional<String> missingFeatures(String node, String otherNode, ProtocolOffer other) {
        List<String> missing =
                required.stream().filter(flag -> !other.features.contains(flag)).toList();
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(bothReleases(node, otherNode, other.release) + ", but " + otherNode + " lacks "
                + String.join(", ", missing) + "; install the same release on both nodes");
    }

    private String bothReleases(String node, String otherNode, NodeRelease other) {
        return node + " runs release " + release.describe() + " and " + otherNode + " runs release " + other.describe();
    }
}
