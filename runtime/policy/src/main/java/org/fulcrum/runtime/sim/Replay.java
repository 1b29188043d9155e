package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;

/**
 * A scenario that is created from a recording. The work that the recorded processes did can thus be simulated under any
 * policy. If a node has no recording, its processes are only simulated as load and memory of the node. No policy can
 * move them.
 *
 * @param scenario the nodes, and how they changed over time
 * @param jobs one job per recorded process, with the work that the process did during the recording
 * @param nodesRecorded number of nodes with a recording
 * @param seconds length of the recording in seconds; a gap of more than {@value #MAX_GAP_SECONDS} s counts as
 *     {@value #MAX_GAP_SECONDS} s
 * @param decisions number of recorded decisions
 * @param carriedOut number of these decisions that the nodes carried out automatically; the others were recommendations
 */
public record Replay(
        Scenario scenario,
        List<JobGenerator.Job> jobs,
        int nodesRecorded,
        double seconds,
        int decisions,
        int carriedOut) {
    /** Max time between two heartbeats that is simulated, in seconds. It is unknown what happened in a longer gap. */
    public static final double MAX_GAP_SECONDS = 600;

    /**
     * Max length of the simulation, as a multiple of the recording's length. Jobs that take longer count as ending at
     * this time.
     */
    private static final double MAX_LENGTH_FACTOR = 10;

    /** Min change of load that is simulated, in cores. */
    private static final double MIN_CORES_CHANGE = 0.05;

    /** Min change of memory that is simulated, as a part of the node's memory. */
    private static final double MIN_MEMORY_CHANGE = 0.01;

    /**
     * Tolerance when times of processes and heartbeats are compared, in milliseconds. The values of one heartbeat are
     * not all measured at the same moment.
     */
    private static final long SLACK_MILLIS = 500;

    /** Min work of a process that is simulated as a job, in seconds. */
    private static final double MIN_WORK = 0.01;

    /** Copies the list. */
    public Replay {
        jobs = List.copyOf(jobs);
    }

    /**
     * Creates a scenario from a recording.
     *
     * @throws IllegalArgumentException if the recording contains nothing to simulate; the message describes what is
     *     missing
     */
    public static Replay of(Recording recording) {
        if (recording.beats().isEmpty()) {
            throw new IllegalArgumentException("there is no beat in the recording");
        }
        return new ReplayBuilder(recording).build();
    }

    /** Returns the number of nodes, including the nodes without a recording. */
    public int nodes() {
        return scenario.nodes().size();
    }

    /** Returns the number of processes that did some work. */
    public int processes() {
        return jobs.size();
    }

    /** Data about a recorded process, from its first heartbeat to its last. */
    private static final class RecordedProcess {
        final ProcessView first;
        final double at;
        final String node;
        final boolean started;
        ProcessView last;
        double demand;
        int beats;

        RecordedProcess(ProcessView first, double at, String node, boolean started) {
            this.first = first;
            this.at = at;
            this.node = node;
            this.started = started;
            last = first;
        }

        void add(ProcessView process) {
            last = process;
            demand += process.cpuDemand();
            beats++;
        }

        double initialWork() {
            return started ? 0 : first.workedSeconds();
        }

        boolean worked() {
            return last.workedSeconds() - initialWork() >= MIN_WORK;
        }
    }

    /** Latest state of a node: its load and memory without the jobs, its speed, and its availability. */
    private record State(double at, double load, double memory, double speed, Availability standing) {}

    private static final class ReplayBuilder {
        private final Recording recording;
        private final double[] times;
        private final Map<String, Double> lastBeat = new HashMap<>();
        private final Map<String, NodeView> specs = new TreeMap<>();
        private final Map<String, Integer> numbers = new HashMap<>();
        private final Map<String, RecordedProcess> processes = new LinkedHashMap<>();
        private final Map<String, State> states = new HashMap<>();
        private final List<Scenario.Change> changes = new ArrayList<>();
        private double linkBytesPerSecond;

        ReplayBuilder(Recording recording) {
            this.recording = recording;
            times = new double[recording.beats().size()];
            for (int i = 1; i < times.length; i++) {
                long gap = recording.beats().get(i).atMillis()
                        - recording.beats().get(i - 1).atMillis();
                times[i] = times[i - 1] + Math.min(MAX_GAP_SECONDS, gap / 1000.0);
            }
        }

        Replay build() {
            int decisions = 0;
            int carriedOut = 0;
            for (int i = 0; i < times.length; i++) {
                Recording.Beat beat = recording.beats().get(i);
                collect(beat, times[i]);
                decisions += beat.decisions().size();
                carriedOut += (int) beat.decisions().stream()
                        .filter(Recording.RecordedDecision::automatic)
                        .count();
            }
            specs.keySet().forEach(name -> numbers.put(name, numbers.size()));
            for (int i = 0; i < times.length; i++) {
                addChanges(recording.beats().get(i), times[i]);
            }
            if (specs.values().stream().noneMatch(NodeView::canRunProcesses)) {
                throw new IllegalArgumentException("no node in the recording can compute");
            }
            double seconds = times[times.length - 1];
            return new Replay(scenario(seconds), jobs(), lastBeat.size(), seconds, decisions, carriedOut);
        }

        private void collect(Recording.Beat beat, double at) {
            String node = beat.self().name();
            Double before = lastBeat.put(node, at);
            specs.putIfAbsent(node, beat.self());
            for (KnownNode k : beat.known()) {
                specs.putIfAbsent(k.node().name(), k.node());
                linkBytesPerSecond = Math.max(linkBytesPerSecond, k.bytesPerSecond());
            }
            for (ProcessView p : beat.processes()) {
                boolean started = before != null
                        && p.home().equals(node)
                        && p.residentMillis() <= 1000 * (at - before) + SLACK_MILLIS
                        && 1000 * p.workedSeconds()
                                <= (p.residentMillis() + SLACK_MILLIS)
                                        * Math.max(1, beat.self().speed());
                processes
                        .computeIfAbsent(p.id(), id -> new RecordedProcess(p, at, node, started))
                        .add(p);
            }
        }

        /**
         * Adds the changes of load and memory that other work than the simulated jobs causes. Also adds the changes of
         * speed and availability.
         */
        private void addChanges(Recording.Beat beat, double at) {
            NodeView self = beat.self();
            double load = self.load();
            double memory = self.memoryUsedBytes();
            for (ProcessView p : beat.processes()) {
                RecordedProcess seen = processes.get(p.id());
                if (seen != null && seen.worked()) {
                    load -= p.cpuDemand();
                    memory -= p.bytes();
                }
            }
            addChanges(self, new State(at, Math.max(0, load), Math.max(0, memory), self.speed(), self.availability()));
            for (KnownNode k : beat.known()) {
                NodeView n = k.node();
                double measuredAt = Math.max(0, at - k.ageMillis() / 1000.0);
                if (!lastBeat.containsKey(n.name())) {
                    addChanges(n, new State(measuredAt, n.load(), n.memoryUsedBytes(), n.speed(), n.availability()));
                }
            }
        }

        private void addChanges(NodeView node, State now) {
            State before = states.get(node.name());
            int number = numbers.getOrDefault(node.name(), 0);
            if (before != null && now.at <= before.at) {
                return;
            }
            double load = before == null ? 0 : before.load;
            double memory = before == null ? 0 : before.memory;
            boolean loadChanged = Math.abs(now.load - load) > MIN_CORES_CHANGE;
            boolean memoryChanged = Math.abs(now.memory - memory) > MIN_MEMORY_CHANGE * node.memoryTotalBytes();
            if (loadChanged) {
                change(now.at, Scenario.ChangeKind.BACKGROUND, number, now.load);
            }
            if (memoryChanged) {
                change(now.at, Scenario.ChangeKind.MEMORY, number, now.memory);
            }
            if (before != null && now.speed != before.speed) {
                change(now.at, Scenario.ChangeKind.SPEED, number, now.speed);
            }
            if (now.standing != (before == null ? Availability.OPEN : before.standing)) {
                change(now.at, happening(now.standing), number, 0);
            }
            states.put(
                    node.name(),
                    new State(
                            now.at,
                            loadChanged ? now.load : load,
                            memoryChanged ? now.memory : memory,
                            now.speed,
                            now.standing));
        }

        private void change(double at, Scenario.ChangeKind kind, int node, double value) {
            changes.add(new Scenario.Change(at, kind, node, value, 0));
        }

        private static Scenario.ChangeKind happening(Availability standing) {
            return switch (standing) {
                case OPEN -> Scenario.ChangeKind.OPEN;
                case CORDONED -> Scenario.ChangeKind.CORDON;
                case DRAINING -> Scenario.ChangeKind.DRAIN;
            };
        }

        private Scenario scenario(double seconds) {
            List<Scenario.Node> nodes = specs.values().stream()
                    .map(n -> new Scenario.Node(
                            n.name(), n.site(), Math.max(1, n.cores()), n.speed(), n.memoryTotalBytes(), 1))
                    .toList();
            changes.sort(Comparator.comparingDouble(Scenario.Change::atSeconds));
            Scenario.Settings defaults = Scenario.Settings.DEFAULT;
            return new Scenario(
                    "",
                    nodes,
                    List.of(),
                    changes,
                    new Scenario.Settings(
                            MAX_LENGTH_FACTOR * Math.max(60, seconds),
                            linkBytesPerSecond > 1 ? linkBytesPerSecond : defaults.linkBytesPerSecond(),
                            defaults.noise(),
                            defaults.beatSeconds(),
                            defaults.window(),
                            defaults.realTables(),
                            recording.rules(),
                            defaults.parameters()));
        }

        private List<JobGenerator.Job> jobs() {
            List<JobGenerator.Job> jobs = new ArrayList<>();
            for (RecordedProcess seen : processes.values()) {
                if (seen.worked()) {
                    jobs.add(job(seen, jobs.size()));
                }
            }
            if (jobs.isEmpty()) {
                throw new IllegalArgumentException("no process in the recording has done any work");
            }
            return jobs;
        }

        private JobGenerator.Job job(RecordedProcess seen, int number) {
            ProcessView p = seen.last;
            int starts = numbers.getOrDefault(seen.node, 0);
            return new JobGenerator.Job(
                    number,
                    seen.at,
                    numbers.getOrDefault(p.home(), starts),
                    seen.started,
                    p.workedSeconds(),
                    Math.max(0.001, seen.demand / seen.beats),
                    p.bytes(),
                    p.homeSecondsPerSecond(),
                    p.user(),
                    p.kind(),
                    p.mayLeaveSite(),
                    starts,
                    seen.initialWork(),
                    JobBehavior.PLAIN);
        }
    }
}
