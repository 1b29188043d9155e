package org.fulcrum.runtime.member.report;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.SelfReport;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.platform.NodeProbe;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.ProcessProbe;
import org.fulcrum.runtime.platform.ProcessReading;
import org.fulcrum.runtime.scheduling.PartnerSites;

/**
 * Builds the report of this node from the engine's processes and from measurements. Measuring and reporting are
 * separate steps. A change can therefore be reported at once, with the measurements of the last second. Not
 * thread-safe.
 */
public final class ReportAssembly implements SelfReport {
    private static final ProcessReading UNMEASURED = new ProcessReading(-1, "", 0, 0, 0, 0, 0, 0);

    /** The command line of a process just before it starts its program. */
    private static final Pattern LAUNCHER = Pattern.compile("(\\S*/)?fulcrum-run .*");

    private static final int SERVICE_THREADS = 1;

    private final String name;
    private final PartnerSites partnerSites;
    private final String address;
    private final long incarnation;
    private final CpuFeatures cpu;
    private final Engine engine;
    private final NodeProbe nodeProbe;
    private final ProcessProbe processProbe;
    private final Supplier<NodeAvailability> availability;
    private final Supplier<List<Recommendation>> recommendations;
    private final RemoteCpuTime remoteCpuTime;
    private final Supplier<List<MemberTable.Row<NodeReport>>> rows;
    private final TrafficRates traffic = new TrafficRates();
    private final DepartedDemand departedDemand = new DepartedDemand();
    private final UserNames users = new UserNames(Path.of("/etc/passwd"));
    private final Map<Integer, String> commands = new HashMap<>();
    private NodeReading nodeReading = NodeReading.NONE;
    private Map<Integer, ProcessReading> processReadings = Map.of();

    public ReportAssembly(
            String name,
            PartnerSites partnerSites,
            String address,
            long incarnation,
            CpuFeatures cpu,
            Engine engine,
            NodeProbe nodeProbe,
            ProcessProbe processProbe,
            Supplier<NodeAvailability> availability,
            Supplier<List<Recommendation>> recommendations,
            Supplier<List<MemberTable.Row<NodeReport>>> rows) {
        this.name = name;
        this.partnerSites = partnerSites;
        this.address = address;
        this.incarnation = incarnation;
        this.cpu = cpu;
        this.engine = engine;
        this.nodeProbe = nodeProbe;
        this.processProbe = processProbe;
        this.availability = availability;
        this.recommendations = recommendations;
        this.rows = rows;
        remoteCpuTime = new RemoteCpuTime(rows);
    }

    @Override
    public void measure() {
        Set<Integer> pids = new HashSet<>();
        List<ProcessStatus> homes = engine.homeProcesses();
        List<Engine.GuestProcess> guests = engine.guests();
        homes.forEach(home -> pids.add(home.key().pid()));
        commands.keySet().retainAll(pids);
        guests.forEach(guest -> pids.add(guest.localPid()));
        traffic.measure(guests, System.nanoTime());
        remoteCpuTime.measure(name, homes);
        nodeReading = nodeProbe.read();
        processReadings = processProbe.read(pids);
        Map<Integer, ProcessReading> running = new HashMap<>(processReadings);
        running.keySet().retainAll(runningPids(homes, guests));
        departedDemand.store(running, System.nanoTime());
    }

    /** Returns the pids on this node of all managed processes that run here. */
    private Set<Integer> runningPids(List<ProcessStatus> homes, List<Engine.GuestProcess> guests) {
        Set<Integer> pids =
                guests.stream().map(Engine.GuestProcess::localPid).collect(Collectors.toCollection(HashSet::new));
        homes.stream()
                .filter(home -> home.node().equals(name))
                .forEach(home -> pids.add(home.key().pid()));
        return pids;
    }

    /**
     * Returns the latest measurement of the node. The demand of processes that have ended or moved away is subtracted.
     */
    private NodeReading currentReading(List<ProcessStatus> homes, List<Engine.GuestProcess> guests) {
        double departed = departedDemand.demand(runningPids(homes, guests), System.nanoTime());
        return departed == 0 ? nodeReading : nodeReading.withDemand(Math.max(0, nodeReading.demand() - departed));
    }

    @Override
    public NodeReport report(long sequence) {
        List<ProcessStatus> atHome = engine.homeProcesses();
        List<Engine.GuestProcess> hosted = engine.guests();
        List<HomeReport> homes = atHome.stream().map(this::homeReport).toList();
        List<GuestReport> guests = hosted.stream().map(this::guestReport).toList();
        return new NodeReport(
                name,
                incarnation,
                sequence,
                false,
                address,
                currentReading(atHome, hosted),
                homes,
                guests,
                engine.activities(),
                0,
                cpu,
                0,
                availability.get(),
                recommendations.get(),
                partnerSites.site(),
                partnerSites.partners(),
                foreignDemand(guests));
    }

    /**
     * Returns the demand of guests from other sites, in processors. If the site of a home node is unknown, its guests
     * count as guests from the local site.
     */
    private double foreignDemand(List<GuestReport> guests) {
        Set<String> homes = guests.stream().map(guest -> guest.key().home()).collect(Collectors.toSet());
        Set<String> foreign = homes.isEmpty()
                ? Set.of()
                : rows.get().stream()
                        .filter(row -> homes.contains(row.name())
                                && !row.report().site().equals(partnerSites.site()))
                        .map(MemberTable.Row::name)
                        .collect(Collectors.toSet());
        return guests.stream()
                .filter(guest -> foreign.contains(guest.key().home()))
                .mapToDouble(GuestReport::demand)
                .sum();
    }

    private HomeReport homeReport(ProcessStatus home) {
        int pid = home.key().pid();
        ProcessReading reading = Optional.ofNullable(processReadings.get(pid))
                .or(() -> processProbe
                        .readNew(pid)
                        .filter(first -> !LAUNCHER.matcher(first.command()).matches()))
                .orElse(UNMEASURED);
        return new HomeReport(
                pid,
                home.uid(),
                users.of(home.uid()),
                command(home, reading),
                home.node(),
                home.residency(),
                home.epoch(),
                home.node().equals(name) ? reading.threads() : programThreads(reading),
                reading.cpuPercent(),
                reading.demand(),
                reading.cpuSeconds() + remoteCpuTime.secondsOnFormerHosts(home.key()),
                reading.residentBytes(),
                reading.aliveMillis(),
                home.moves(),
                home.forwardedCalls(),
                home.homecomings(),
                home.lastHomecomingCause(),
                home.lastMove(),
                home.terms());
    }

    /**
     * Returns the command line of a process. A deputy no longer has the memory of the program. The command line is
     * therefore stored while the process is at home, and the engine stores it again when the process leaves. The
     * engine's value is preferred for a process that is away: an early measurement may show the command line of the
     * launcher.
     */
    private String command(ProcessStatus home, ProcessReading reading) {
        int pid = home.key().pid();
        if (home.node().equals(name) && !reading.command().isEmpty()) {
            commands.put(pid, reading.command());
        } else if (!home.command().isEmpty()) {
            commands.put(pid, home.command());
        }
        return commands.getOrDefault(pid, reading.command());
    }

    /**
     * Returns the number of the program's own threads. One more thread belongs to the runtime. In a body, this thread
     * (the courier) makes system calls for the runtime. In a deputy, this thread waits for signals.
     */
    private static int programThreads(ProcessReading reading) {
        return Math.max(0, reading.threads() - SERVICE_THREADS);
    }

    private GuestReport guestReport(Engine.GuestProcess guest) {
        ProcessReading reading = processReadings.getOrDefault(guest.localPid(), UNMEASURED);
        return new GuestReport(
                guest.key(),
                programThreads(reading),
                reading.cpuPercent(),
                reading.demand(),
                reading.cpuSeconds(),
                reading.residentBytes(),
                reading.aliveMillis(),
                traffic.of(guest.key()));
    }
}
