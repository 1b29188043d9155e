package org.fulcrum.runtime.cluster.group;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.Address;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.UUID;

/**
 * Maps the names of members to their addresses in the group. An incarnation is one run of a member, from its start to
 * its end. For each name, the address of the latest known incarnation is stored. Thread-safe.
 */
public final class MemberDirectory {
    private static final Pattern STREAM_PORT = Pattern.compile("(.+):([0-9]{1,5})");

    private final String site;
    private final boolean hasRelay;
    private final Map<String, MemberAddress> addressByName = new ConcurrentHashMap<>();

    private final Set<String> localNodeNames = ConcurrentHashMap.newKeySet();
    private volatile Map<UUID, Address> view = Map.of();

    private record MemberAddress(long incarnation, Address address, String streamPort) {}

    /**
     * Creates the directory of a member.
     *
     * @param site the site that the member belongs to
     * @param relayed whether the member's group has a relay to other sites
     */
    public MemberDirectory(String site, boolean relayed) {
        this.site = site;
        this.hasRelay = relayed;
    }

    /** Returns whether the member's group has a relay to other sites. */
    public boolean hasRelay() {
        return hasRelay;
    }

    /** Returns the site of an address if that is another site; empty for a member of the local site. */
    public Optional<String> otherSite(Address address) {
        return address instanceof SiteUUID member
                ? Optional.ofNullable(member.getSite()).filter(other -> !other.equals(site))
                : Optional.empty();
    }

    /** Returns whether an address belongs to a node of the local site. */
    public boolean isLocalNode(Address address) {
        return !ConsoleAddress.matches(address) && otherSite(address).isEmpty();
    }

    /**
     * Returns whether a node of the local site has used a name since this member started, even if the node has left.
     */
    public boolean isNameOfLocalNode(String name) {
        return localNodeNames.contains(name);
    }

    /** Returns the nodes of the local site that have not left. */
    public List<String> localNodes() {
        return localNodeNames.stream().filter(addressByName::containsKey).toList();
    }

    /** Returns whether messages from this member can reach an address. Only a relay carries messages to other sites. */
    public boolean canReach(Address address) {
        return hasRelay || otherSite(address).isEmpty();
    }

    /** Stores the members that are in the group's current view. */
    public void setView(Set<Address> members) {
        view = members.stream()
                .filter(UUID.class::isInstance)
                .map(UUID.class::cast)
                .collect(Collectors.toUnmodifiableMap(MemberDirectory::withoutSite, member -> member));
    }

    /** Returns whether a member is in the group's current view. */
    public boolean isInView(String name) {
        return address(name).orElse(null) instanceof UUID member && view.containsKey(withoutSite(member));
    }

    private static UUID withoutSite(UUID member) {
        return new UUID(member.getMostSignificantBits(), member.getLeastSignificantBits());
    }

    /**
     * Returns the group address of a member that another member reported. JGroups never treats an address with a site
     * and an address without a site as equal. If the member is in the group's view, the address from the view is used.
     * Otherwise, the address gets a site only if the group has a relay.
     */
    public Address address(UUID member, String name, String memberSite) {
        if (!memberSite.isEmpty() && !memberSite.equals(site)) {
            return new SiteUUID(member, name, memberSite);
        }
        Address inView = view.get(withoutSite(member));
        return inView != null ? inView : hasRelay ? new SiteUUID(member, name, site) : member;
    }

    /** Stores the addresses of a member from a report that the member itself has sent. */
    public void storeSender(NodeReport report, Address from) {
        put(report, from, 0);
    }

    /**
     * Stores the addresses of a member as another member reports them, if the incarnation is higher than the known one.
     */
    public void storeReported(NodeReport report, Address address) {
        put(report, address, 1);
    }

    private void put(NodeReport report, Address address, int minAhead) {
        boolean hasRoom = addressByName.containsKey(report.name()) || addressByName.size() < MemberTable.MAX_MEMBERS;
        if (hasRoom && report.incarnation() >= 0 && report.incarnation() <= GossipEntry.MAX_INCARNATION) {
            if (isLocalNode(address) && localNodeNames.size() < MemberTable.MAX_MEMBERS) {
                localNodeNames.add(report.name());
            }
            addressByName.merge(
                    report.name(),
                    new MemberAddress(report.incarnation(), address, report.address()),
                    (known, latest) -> isLocalNode(address) && !isLocalNode(known.address)
                                    || latest.incarnation - known.incarnation >= minAhead
                            ? latest
                            : known);
        }
    }

    /** Returns where a node answers requests, or throws an error that states why this member cannot ask the node. */
    public RequestStream.Endpoint endpoint(String node) throws OperatorException {
        MemberAddress known = addressByName.get(node);
        if (known == null) {
            throw new OperatorException(
                    "unknown-node",
                    "no node named " + node + " is known; "
                            + NearestWord.among(addressByName.keySet(), node)
                                    .map(near -> "did you mean " + near + "? ")
                                    .orElse("")
                            + "`fulcrum nodes` lists the known nodes");
        }
        String itsSite = otherSite(known.address).orElse(site);
        if (!canReach(known.address)) {
            throw new OperatorException(
                    "other-site",
                    "node " + node + " belongs to site " + itsSite + "; a console can ask only nodes of its own site");
        }
        Matcher port = STREAM_PORT.matcher(known.streamPort);
        if (!port.matches()) {
            throw new OperatorException("observer", node + " is a console: it runs no processes and accepts none");
        }
        return new RequestStream.Endpoint(Identity.node(itsSite, node), port.group(1), Integer.parseInt(port.group(2)));
    }

    /** Removes a member that has left, unless a higher incarnation of this member is known. */
    public void remove(String name, long incarnation) {
        addressByName.computeIfPresent(name, (n, known) -> known.incarnation <= incarnation ? null : known);
    }

    public Optional<Address> address(String name) {
        return Optional.ofNullable(addressByName.get(name)).map(MemberAddress::address);
    }

    /** Returns the identity that the certificate of a node must have; empty if the node is unknown. */
    public Optional<Identity> identity(String name) {
        return address(name).map(known -> Identity.node(otherSite(known).orElse(site), name));
    }

    /** Returns the addresses of the given members. Unknown members are omitted. */
    public Set<Address> addresses(Collection<String> names) {
        return names.stream().flatMap(name -> address(name).stream()).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the members of the local site whose address is not in {@code present}. If the directory is more than half
     * full, these members are removed from the directory instead, and the result is empty.
     */
    public Set<String> missingFrom(Set<Address> present) {
        if (addressByName.size() > MemberTable.MAX_MEMBERS / 2) {
            addressByName.values().removeIf(place -> isMissing(place, present));
        }
        return addressByName.entrySet().stream()
                .filter(e -> isMissing(e.getValue(), present))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private boolean isMissing(MemberAddress place, Set<Address> present) {
        return otherSite(place.address).isEmpty() && !present.contains(place.address);
    }
}
