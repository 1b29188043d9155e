package org.fulcrum.runtime.cluster.request;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.group.NodeAddress;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.jgroups.Address;

/**
 * Knows which other nodes fit this node. The address of a node shows its protocol versions. Its feature flags are known
 * after its first answer to a request for a place, until the node restarts. Thread-safe.
 */
final class PeerOffers {
    private final String self;
    private final MemberDirectory directory;
    private final Map<String, StoredOffer> offerByNode = new ConcurrentHashMap<>();

    /** A node gets a new address at each start. So the address shows whether an offer is still valid. */
    private record StoredOffer(Address address, ProtocolOffer offer) {}

    PeerOffers(String self, MemberDirectory directory) {
        this.self = self;
        this.directory = directory;
    }

    /** Stores the offer of the node that had this address when it was asked. */
    void store(String node, Address address, ProtocolOffer offer) {
        if (offerByNode.size() >= MemberTable.MAX_MEMBERS) {
            offerByNode.clear();
        }
        offerByNode.put(node, new StoredOffer(address, offer));
    }

    /** Returns why a node exchanges no programs with this node; empty if no reason is known. */
    Optional<String> mismatch(String node) {
        return directory.address(node).flatMap(address -> {
            StoredOffer stored = offerByNode.get(node);
            return stored != null && stored.address().equals(address)
                    ? ProtocolOffer.CURRENT.mismatch(self, node, stored.offer())
                    : NodeAddress.releaseOf(address)
                            .flatMap(release -> ProtocolOffer.CURRENT.versionMismatch(self, node, release));
        });
    }
}
