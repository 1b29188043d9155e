package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_TMPFILE;
import static org.fulcrum.runtime.abi.OpenFlags.O_TRUNC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.family.NewSessions;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Creates the open files of one job, and gives the kinds what they need. Ends of pipes and connections that the job
 * does not have are closed with the pool.
 */
public final class HoldingBuilder {
    private static final int REOPEN_FLAGS = ~(O_CREAT | O_EXCL | O_TRUNC | O_TMPFILE);

    private final Agent keeper;
    private final UserAgent agent;
    private final DescriptorPool pool;
    private final NewSessions sessions;
    private final PresentFiles files;
    private final Map<String, Channel> channels = new HashMap<>();
    private final Map<String, SocketEnd> socketEnds = new HashMap<>();
    private final Map<ByteBuffer, Integer> socketsByName = new HashMap<>();
    private final Set<Integer> taken = new HashSet<>();
    private final List<Runnable> afterFiles = new ArrayList<>();
    private final List<Runnable> afterProcesses = new ArrayList<>();

    /**
     * The files of the job at its new home.
     *
     * @param descriptors for each of the sources, a descriptor of the runtime with O_PATH
     */
    public record PresentFiles(
            List<JobFile> sources,
            List<Integer> descriptors,
            List<String> scratchDirectories,
            List<ScratchEntry> scratch) {}

    /** Prepares the building. Both agents must be inside the job's namespaces. */
    public HoldingBuilder(
            Agent keeper, UserAgent agent, DescriptorPool pool, NewSessions sessions, PresentFiles files) {
        this.keeper = keeper;
        this.agent = agent;
        this.pool = pool;
        this.sessions = sessions;
        this.files = files;
    }

    /** Returns the result of {@link Holding#create} for each open file. */
    public List<Integer> createAll(List<OpenFile> openFiles) {
        for (OpenFile file : openFiles) {
            if (file.content() instanceof SocketEnd end) {
                socketEnds.put(end.key(), end);
            }
        }
        // Connections come first, because each needs the port of its listener for a moment.
        Map<Integer, Integer> byIndex = new TreeMap<>();
        IntStream.range(0, openFiles.size())
                .boxed()
                .sorted(Comparator.comparing(i -> openFiles.get(i).content() instanceof UnconnectedSocket))
                .forEach(i -> byIndex.put(
                        i, openFiles.get(i).content().create(openFiles.get(i).flags(), this)));
        afterFiles.forEach(Runnable::run);
        byIndex.forEach(
                (i, fd) -> Kernel.call(Nr.FCNTL, fd, F_SETFL, openFiles.get(i).flags()));
        return List.copyOf(byIndex.values());
    }

    /** Must follow the last access to the job's files. */
    public void finish() {
        afterProcesses.forEach(Runnable::run);
    }

    /** Opens a file of the image as the job's user. */
    public int reopen(int file, int flags) {
        return own(openCopy(file, flags));
    }

    /** Like {@link #reopen}, but the caller closes the descriptor. */
    public int openCopy(int file, int flags) {
        return agent.reopen(file(file), flags & REOPEN_FLAGS, pathOf(file));
    }

    int file(int index) {
        return files.descriptors.get(index);
    }

    String pathOf(int file) {
        return FileCalls.link(RUNTIME, "/proc/self/fd/" + file(file));
    }

    boolean isShared(int file) {
        return files.sources.get(file) instanceof JobFile.Shared;
    }

    Agent keeper() {
        return keeper;
    }

    UserAgent agent() {
        return agent;
    }

    NewSessions sessions() {
        return sessions;
    }

    SocketFiles socketFiles() {
        return new SocketFiles(agent, files.scratchDirectories, files.scratch);
    }

    /** Returns the pipes and connections that exist already, by their keys. */
    Map<String, Channel> channels() {
        return channels;
    }

    Optional<SocketEnd> socketEnd(String key) {
        return Optional.ofNullable(socketEnds.get(key));
    }

    /** Returns the sockets for datagrams that exist already, by their addresses. */
    Map<ByteBuffer, Integer> socketsByName() {
        return socketsByName;
    }

    /** Takes over a descriptor of the runtime. */
    int own(int fd) {
        return pool.add(fd);
    }

    /** Takes over a descriptor of the agent. */
    int take(int fd) {
        return own(agent.take(fd));
    }

    /** Lets the agent make a call that returns a descriptor, and takes that over. */
    int createBy(String action, int nr, Object... arguments) {
        return take(agent.require(action, nr, arguments));
    }

    /** Returns true only at the first call for a descriptor. */
    boolean takesFirst(int fd) {
        return taken.add(fd);
    }

    /** Runs a step when all open files exist. */
    void afterFiles(Runnable step) {
        afterFiles.add(step);
    }

    /** Runs a step when all processes are complete. */
    void afterProcesses(Runnable step) {
        afterProcesses.add(step);
    }
}
