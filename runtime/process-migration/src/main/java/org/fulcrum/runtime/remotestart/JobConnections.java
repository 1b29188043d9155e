package org.fulcrum.runtime.remotestart;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPWR;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_QUEUE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.net.ProcessConnections;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The processes of this node that hold the connection of a job: {@code fulcrum-job} at the job's home, and
 * {@code fulcrum-run} at its caller. Jobs outlive a runtime, so each process has a file in {@code jobs} in the run
 * directory. Thread-safe.
 */
public final class JobConnections {
    private static final Logger LOG = LoggerFactory.getLogger(JobConnections.class);
    private static final String FORMAT = "fulcrum-job-connection 1";
    private static final Pattern LINE = Pattern.compile(FORMAT + " ([0-9]{1,9}) ([0-9]{1,18}) (\\S+) ([0-9]{1,9})\n");

    /** The process is at the job's home, and the job is its only living child. */
    private static final int CHILD = 0;

    /** Files of ended processes are removed after this number of new files. */
    private static final int CLEANUP_INTERVAL = 256;

    private static final String RELAY = "fulcrum-relay";
    /** Name of a relay whose job outlives the connection. */
    private static final String DETACHED_RELAY = "fulcrum-waiter";

    /** Name of a {@code fulcrum-job} whose job outlives the connection. */
    private static final String DETACHED_PARENT = "fulcrum-jobwait";

    /**
     * One end of the connection of a job.
     *
     * @param pid the process that has the connection; 0 for a {@code fulcrum-run} of release 0.1
     */
    public record Tie(ProcessKey job, boolean isAtCaller, int pid) {
        private static final int SIGINFO_BYTES = 128;

        /** Asks the process to prepare for a switch-off. At the job's home, the job must have left. */
        public void reportDrain(boolean nohup) {
            SystemCalls.RUNTIME.call(
                    Nr.RT_SIGQUEUEINFO,
                    pid,
                    SIGPWR,
                    SystemCalls.struct(SIGINFO_BYTES)
                            .put(SystemCalls.ints(SIGPWR, 0, SI_QUEUE, 0, 0, 0, nohup ? 1 : 0)));
        }
    }

    private record Holder(int pid, long startTicks, String peer, int jobPid) {
        boolean runs() {
            return ProcFs.startTime(pid).equals(Optional.of(startTicks));
        }

        /** A process sets its name when it detaches. Unlike a report, the name also reaches a later runtime. */
        boolean isDetached() {
            return jobPid == CHILD
                    ? hasName(pid, DETACHED_PARENT)
                    : childrenNamed(pid, DETACHED_RELAY).findAny().isPresent();
        }
    }

    private final String self;
    private final Path directory;
    private long added;

    /** Uses the files in the run directory of the node {@code self}. */
    public JobConnections(String self, Path runDirectory) {
        this.self = self;
        this.directory = runDirectory.resolve("jobs");
    }

    /** Stores that a {@code fulcrum-job} runs a job for a caller on another node. */
    void addJob(int pid, String callerNode) {
        add(pid, callerNode, CHILD);
    }

    /** Stores that a {@code fulcrum-run} stands in for a job on another node. */
    public void addLauncher(int pid, ProcessKey job) {
        add(pid, job.home(), job.pid());
    }

    private synchronized void add(int pid, String peer, int jobPid) {
        Optional<Long> start = ProcFs.startTime(pid);
        try {
            if (added++ % CLEANUP_INTERVAL == 0) {
                readAndClean();
            }
            if (start.isPresent()) {
                Files.createDirectories(directory);
                Files.writeString(
                        directory.resolve(Integer.toString(pid)),
                        FORMAT + " " + pid + " " + start.get() + " " + peer + " " + jobPid + "\n");
            }
        } catch (IOException failed) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot store the job connection of process {}, `fulcrum key forbid` will not cut it: {}",
                    pid,
                    failed.toString());
        }
    }

    /** Returns the processes whose connection would be missed after a switch-off of this node. */
    public List<Tie> ties() {
        List<Tie> ties = new ArrayList<>();
        for (Holder holder : readAndClean()) {
            if (holder.jobPid == CHILD) {
                livingChildren(holder.pid)
                        .forEach(job -> ties.add(new Tie(new ProcessKey(self, job), false, holder.pid)));
            } else if (ProcFs.isAlive(holder.pid, holder.startTicks) && !holder.isDetached()) {
                ties.add(new Tie(
                        new ProcessKey(holder.peer, holder.jobPid),
                        true,
                        childrenNamed(holder.pid, RELAY).findFirst().orElse(0)));
            }
        }
        return ties;
    }

    /** Returns the pids of all {@code fulcrum-job} and {@code fulcrum-run} with a connection, and of their relays. */
    public List<Integer> processes() {
        return readAndClean().stream().flatMap(holder -> withRelay(holder.pid)).toList();
    }

    private static Stream<Integer> livingChildren(int pid) {
        return ProcFs.children(pid).stream().filter(child -> ProcFs.state(child).orElse('Z') != 'Z');
    }

    private static Stream<Integer> childrenNamed(int pid, String name) {
        return livingChildren(pid).filter(child -> hasName(child, name));
    }

    private static boolean hasName(int pid, String name) {
        return ProcFs.status(pid, "Name").equals(Optional.of(name));
    }

    /** Returns the jobs that have their caller or their home on another node, and end if the connection is cut. */
    public List<ProcessKey> jobsEndingWith(String node) {
        return holders(node)
                .filter(holder -> !holder.isDetached())
                .flatMap(holder -> holder.jobPid == CHILD
                        ? livingChildren(holder.pid).map(child -> new ProcessKey(self, child))
                        : Stream.of(new ProcessKey(node, holder.jobPid)))
                .toList();
    }

    /** Cuts the connections with a node. Each {@code fulcrum-job} then kills its job, unless it is detached. */
    public void cut(String node) {
        holders(node)
                .flatMap(holder -> holder.jobPid == CHILD ? Stream.of(holder.pid) : withRelay(holder.pid))
                .forEach(ProcessConnections::cut);
    }

    /** A {@code fulcrum-run} passes its connection to its child {@code fulcrum-relay}. In release 0.1 it keeps it. */
    private static Stream<Integer> withRelay(int launcher) {
        return Stream.concat(
                Stream.of(launcher), Stream.of(RELAY, DETACHED_RELAY).flatMap(name -> childrenNamed(launcher, name)));
    }

    private Stream<Holder> holders(String node) {
        return readAndClean().stream().filter(holder -> holder.peer.equals(node));
    }

    /** Returns the processes that still run, and deletes the files of the others. */
    private synchronized List<Holder> readAndClean() {
        List<Holder> running = new ArrayList<>();
        if (!Files.isDirectory(directory)) {
            return running;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Optional<Holder> holder = parse(TextFile.read(file)).filter(Holder::runs);
                holder.ifPresent(running::add);
                if (holder.isEmpty()) {
                    Files.delete(file);
                }
            }
        } catch (IOException failed) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot read the job connections in {}: {}", directory, failed.toString());
        }
        return running;
    }

    private static Optional<Holder> parse(String text) {
        Matcher line = LINE.matcher(text);
        return line.matches()
                ? Optional.of(new Holder(
                        Integer.parseInt(line.group(1)),
                        Long.parseLong(line.group(2)),
                        line.group(3),
                        Integer.parseInt(line.group(4))))
                : Optional.empty();
    }
}
