package org.fulcrum.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.fulcrum.runtime.cluster.group.ConsoleAddress;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.RateLimit;
import org.fulcrum.runtime.log.LogEvent;
import org.jgroups.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Filters the news of other sites and of consoles. Another site must be attached, and may report only its own members,
 * under names that no other site uses. A console may report only itself, as an observer. Thread-safe.
 */
final class NewsFilter {
    private static final Logger LOG = LoggerFactory.getLogger(NewsFilter.class);

    private final String site;
    private final MemberDirectory directory;
    private final Predicate<String> isAttached;
    private final RateLimit logLimit = new RateLimit(1, 60_000);

    /**
     * Creates the filter of a site.
     *
     * @param attached test whether the site with a given name is attached
     */
    NewsFilter(String site, MemberDirectory directory, Predicate<String> attached) {
        this.site = site;
        this.directory = directory;
        this.isAttached = attached;
    }

    /** Returns whether a member's report about itself is accepted. */
    boolean accepts(Address from, NodeReport report) {
        if (isLocalConsole(from)) {
            return isConsole(report);
        }
        return directory
                .otherSite(from)
                .map(other -> accepts(other, report.site(), report.name()))
                .orElse(true);
    }

    /** Returns the accepted entries of a gossip window. */
    List<AddressedEntry> acceptedEntries(Address from, List<AddressedEntry> window) {
        if (isLocalConsole(from)) {
            return window.stream()
                    .limit(1)
                    .filter(own -> ConsoleAddress.matches(own.address())
                            && own.gossipEntry()
                                    .report()
                                    .filter(this::isConsole)
                                    .isPresent())
                    .toList();
        }
        return directory
                .otherSite(from)
                .map(other -> window.stream()
                        .filter(e -> accepts(other, siteOf(e), e.gossipEntry().name()))
                        .toList())
                .orElseGet(() ->
                        window.stream().filter(entry -> !takesLocalName(entry)).toList());
    }

    /** Returns whether a member may report that the member with a name has left. */
    boolean acceptsFarewell(Address from, String name) {
        return directory.isLocalNode(from) || directory.address(name).equals(Optional.of(from));
    }

    /** Returns whether a member may ask for the report of this member. */
    boolean acceptsReportRequest(Address from) {
        return directory.otherSite(from).map(isAttached::test).orElse(true);
    }

    private boolean isLocalConsole(Address from) {
        return ConsoleAddress.matches(from) && directory.otherSite(from).isEmpty();
    }

    private boolean isConsole(NodeReport report) {
        return report.observer()
                && report.address().isEmpty()
                && report.site().equals(site)
                && report.equals(report.withoutLists())
                && !directory.isNameOfLocalNode(report.name())
                && directory.address(report.name()).map(ConsoleAddress::matches).orElse(true);
    }

    /** A node that has just started does not know the names of nodes that have left, and may pass on such an entry. */
    private boolean takesLocalName(AddressedEntry entry) {
        return directory.isNameOfLocalNode(entry.gossipEntry().name()) && !directory.isLocalNode(address(entry));
    }

    private static String siteOf(AddressedEntry entry) {
        return entry.gossipEntry().report().map(NodeReport::site).orElse("");
    }

    private boolean accepts(String senderSite, String memberSite, String name) {
        boolean isOwnMember = memberSite.equals(senderSite) && !senderSite.equals(site);
        boolean isNameInUse = directory.isNameOfLocalNode(name)
                || directory
                        .address(name)
                        .filter(known -> !directory.otherSite(known).equals(Optional.of(senderSite)))
                        .isPresent();
        if ((!isOwnMember || isNameInUse) && logLimit.allows(System.nanoTime() / 1_000_000)) {
            LOG.warn(
                    LogEvent.MESSAGE_DROPPED,
                    "ignoring news from site {} about member {} of site {}: {}",
                    senderSite,
                    name,
                    memberSite,
                    isNameInUse
                            ? "another site has a member with the same name; rename one of them"
                            : "a site may report only its own members");
        }
        return isOwnMember && !isNameInUse && isAttached.test(senderSite);
    }

    /** Returns the group address of the member that an entry describes. */
    Address address(AddressedEntry entry) {
        return directory.address(entry.address(), entry.gossipEntry().name(), siteOf(entry));
    }
}
