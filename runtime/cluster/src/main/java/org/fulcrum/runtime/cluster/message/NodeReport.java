package org.fulcrum.runtime.cluster.message;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.platform.NodeReading;

/**
 * A member's report about itself: figures, and lists of its processes and moves. Gossip carries only the figures.
 *
 * @param name the member's name
 * @param incarnation start time of the member, in milliseconds since 1970
 * @param sequence number of this report within the incarnation
 * @param observer whether the member is an observer: it runs no processes, for example a console
 * @param address address of the member's stream port, {@code host:port}; empty for an observer
 * @param reading the member's own measurements, for example load and free memory
 * @param homes processes whose home node is this member
 * @param guests bodies that the member hosts
 * @param activities the member's moves, newest first
 * @param unlistedProcesses number of processes that are not listed in this report
 * @param cpu processor features that programs may choose to use
 * @param changes number of events in this incarnation that other members must learn quickly, for example moves
 * @param availability whether the member accepts processes; gossip carries only the state, without reason and time
 * @param recommendations moves that the member would order if its policy allowed this; at most
 *     {@value #MAX_RECOMMENDATIONS}
 * @param site site of the member, which is the name of its cluster
 * @param partners sites whose guests the member accepts, in order of preference; at most {@value #MAX_PARTNERS}
 * @param foreignDemand the part of the member's CPU demand that comes from guests of other sites, in cores
 */
public record NodeReport(
        String name,
        long incarnation,
        long sequence,
        boolean observer,
        String address,
        NodeReading reading,
        List<HomeReport> homes,
        List<GuestReport> guests,
        List<Activity> activities,
        int unlistedProcesses,
        CpuFeatures cpu,
        long changes,
        NodeAvailability availability,
        List<Recommendation> recommendations,
        String site,
        List<String> partners,
        double foreignDemand)
        implements ControlMessage.StatusMessage {
    /** Max number of recommendations in a report. */
    public static final int MAX_RECOMMENDATIONS = 8;

    /** Max number of partner sites in a report. */
    public static final int MAX_PARTNERS = 32;

    /** Copies the lists. */
    public NodeReport {
        partners = List.copyOf(partners);
        recommendations = List.copyOf(recommendations);
        homes = List.copyOf(homes);
        guests = List.copyOf(guests);
        activities = List.copyOf(activities);
    }

    /** Returns this report without its lists. The number of listed processes is added to {@code unlistedProcesses}. */
    public NodeReport withoutLists() {
        int processes = homes.size() + guests.size();
        return with(
                incarnation,
                changes,
                List.of(),
                List.of(),
                List.of(),
                unlistedProcesses + processes,
                availability,
                List.of(),
                List.of());
    }

    /**
     * Returns the figures of this report with the lists of another report of the same member.
     *
     * @param source the report that provides the lists
     * @param olderMillis how much older the lists are than the figures, in milliseconds
     */
    public NodeReport withLists(NodeReport source, long olderMillis) {
        List<Activity> aged =
                source.activities.stream().map(a -> a.plusAge(olderMillis)).toList();
        NodeAvailability detailed =
                source.availability.state() == availability.state() ? source.availability : availability;
        return with(
                incarnation,
                changes,
                source.homes,
                source.guests,
                aged,
                source.unlistedProcesses,
                detailed,
                source.recommendations,
                source.partners);
    }

    public NodeReport withLists(
            List<HomeReport> someHomes, List<GuestReport> someGuests, List<Activity> someActivities, int unlisted) {
        return with(
                incarnation,
                changes,
                someHomes,
                someGuests,
                someActivities,
                unlisted,
                availability,
                recommendations,
                partners);
    }

    /** Returns this shortened report with the processes that only another report of the same member lists. */
    public NodeReport completedBy(NodeReport complete) {
        Map<Integer, HomeReport> allHomes = new TreeMap<>();
        Stream.concat(complete.homes.stream(), homes.stream()).forEach(home -> allHomes.put(home.pid(), home));
        Map<ProcessKey, GuestReport> allGuests = new LinkedHashMap<>();
        Stream.concat(complete.guests.stream(), guests.stream()).forEach(guest -> allGuests.put(guest.key(), guest));
        int added = allHomes.size() - homes.size() + allGuests.size() - guests.size();
        return withLists(
                List.copyOf(allHomes.values()),
                List.copyOf(allGuests.values()),
                activities,
                Math.max(0, unlistedProcesses - added));
    }

    /** Returns this report with another incarnation and another number of changes. */
    public NodeReport withIncarnation(long otherIncarnation, long changesSoFar) {
        return with(
                otherIncarnation,
                changesSoFar,
                homes,
                guests,
                activities,
                unlistedProcesses,
                availability,
                recommendations,
                partners);
    }

    /** Returns whether no program runs on this member, and none has it as its home. */
    public boolean isEmpty() {
        return unlistedProcesses == 0
                && guests.isEmpty()
                && homes.stream().allMatch(home -> home.residency() == Residency.LOST);
    }

    /** Returns whether a move of this report has copied memory in rounds. */
    public boolean hasRounds() {
        return activities.stream().anyMatch(move -> move.copy().round() > 0);
    }

    /** Returns this report with changed moves. */
    public NodeReport withActivities(UnaryOperator<Activity> change) {
        List<Activity> moves = activities.stream().map(change).toList();
        return with(
                incarnation, changes, homes, guests, moves, unlistedProcesses, availability, recommendations, partners);
    }

    /** Returns this report with other command lines. */
    public NodeReport withCommands(UnaryOperator<ProcessCommand> change) {
        List<HomeReport> changed = homes.stream()
                .map(home ->
                        home.withCommand(change.apply(ProcessCommand.of(home)).line()))
                .toList();
        return with(
                incarnation,
                changes,
                changed,
                guests,
                activities,
                unlistedProcesses,
                availability,
                recommendations,
                partners);
    }

    /**
     * Returns this report without the processes and moves of other users. The figures of guests stay; they name no user
     * and no program.
     */
    public NodeReport onlyOf(int uid) {
        List<HomeReport> own = homes.stream().filter(home -> home.uid() == uid).toList();
        Set<ProcessKey> keys =
                own.stream().map(home -> new ProcessKey(name, home.pid())).collect(Collectors.toSet());
        List<Activity> moves = activities.stream()
                .filter(move -> keys.contains(move.process()))
                .toList();
        return with(incarnation, changes, own, guests, moves, unlistedProcesses, availability, List.of(), partners);
    }

    private NodeReport with(
            long otherIncarnation,
            long changesSoFar,
            List<HomeReport> otherHomes,
            List<GuestReport> otherGuests,
            List<Activity> otherActivities,
            int otherUnlistedProcesses,
            NodeAvailability otherAvailability,
            List<Recommendation> otherRecommendations,
            List<String> otherPartners) {
        return new NodeReport(
                name,
                otherIncarnation,
                sequence,
                observer,
                address,
                reading,
                otherHomes,
                otherGuests,
                otherActivities,
                otherUnlistedProcesses,
                cpu,
                changesSoFar,
                otherAvailability,
                otherRecommendations,
                site,
                otherPartners,
                foreignDemand);
    }
}
