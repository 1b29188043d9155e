package org.fulcrum.runtime.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.net.ProcessConnections;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.TextFile;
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

    private record Holder(int pid, long startTicks, String peer, int jobPid) {
        boolean runs() {
            return ProcFs.startTime(pid).equals(Optional.of(startTicks));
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

    /** Returns the jobs on other nodes whose caller is on this node. */
    public List<ProcessKey> calledJobs() {
        return readAndClean().stream()
                .filter(holder -> holder.jobPid != CHILD && ProcFs.isAlive(holder.pid, holder.startTicks))
                .map(holder -> new ProcessKey(holder.peer, holder.jobPid))
                .toList();
    }

    /** Returns the jobs that have their caller or their home on another node. */
    public List<ProcessKey> jobsWith(String node) {
        return holders(node)
                .flatMap(holder -> holder.jobPid == CHILD
                        ? ProcFs.children(holder.pid).stream()
                                .filter(child -> ProcFs.state(child).orElse('Z') != 'Z')
                                .map(child -> new ProcessKey(self, child))
                        : Stream.of(new ProcessKey(node, holder.jobPid)))
                .toList();
    }

    /** Cuts the connections of these jobs. Each {@code fulcrum-job} then kills its job. */
    public void cut(String node) {
        holders(node)
                .flatMap(holder -> holder.jobPid == CHILD ? Stream.of(holder.pid) : withRelay(holder.pid))
                .forEach(ProcessConnections::cut);
    }

    /** A {@code fulcrum-run} passes its connection to its child {@code fulcrum-relay}. In release 0.1 it keeps it. */
    private static Stream<Integer> withRelay(int launcher) {
        return Stream.concat(
                Stream.of(launcher),
                ProcFs.children(launcher).stream()
                        .filter(child -> ProcFs.status(child, "Name").equals(Optional.of("fulcrum-relay"))));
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
