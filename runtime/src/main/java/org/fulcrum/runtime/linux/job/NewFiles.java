package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.FileControl.F_ADD_SEALS;
import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.FileControl.TFD_IOC_SET_TICKS;
import static org.fulcrum.runtime.abi.OpenFlags.MFD_ALLOW_SEALING;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_TMPFILE;
import static org.fulcrum.runtime.abi.OpenFlags.O_TRUNC;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.OpenFlags.R_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.job.Container;
import org.fulcrum.runtime.platform.job.FamilyPlan;
import org.fulcrum.runtime.platform.job.JobFile;
import org.fulcrum.runtime.platform.job.JobImage;
import org.fulcrum.runtime.platform.job.MemberFiles;
import org.fulcrum.runtime.platform.job.OpenFile;
import org.fulcrum.runtime.platform.job.Relay;
import org.fulcrum.runtime.platform.job.Segment;

/**
 * Creates and opens the files of a job at its new home, as the job's user. The methods return descriptors of the
 * runtime. Must be closed before the job resumes, or its pipes would never end.
 */
public final class NewFiles implements AutoCloseable {
    private static final int PIPE_BYTES = 64 << 10;
    private static final int REOPEN_FLAGS = ~(O_CREAT | O_EXCL | O_TRUNC | O_TMPFILE);

    private final UserAgent agent;
    private final JobImage image;
    private final FileHashes hashes;
    private final DescriptorPool pool = new DescriptorPool();
    private final NewChannels channels;
    private final List<Integer> files = new ArrayList<>();
    private final List<Integer> openFiles = new ArrayList<>();
    private final Map<String, Integer> opened = new HashMap<>();
    private final Map<String, Integer> pipesByRelay = new HashMap<>();
    private final BodyFiles mappedFiles = new BodyFiles();

    /** The copied directories that the job has read to their ends. The old home refuses other offsets. */
    private final List<Integer> completeListings = new ArrayList<>();

    /** Takes over an agent inside the job's namespaces. */
    public NewFiles(UserAgent agent, JobImage image, FileHashes hashes) {
        this.agent = agent;
        this.image = image;
        this.hashes = hashes;
        channels = new NewChannels(agent, pool, image);
    }

    /** Compares a file of another node with the local file of the same path, if the user may read that file. */
    public static FileIdentity.Match compare(UserAgent agent, FileHashes hashes, FileIdentity other) {
        try (DescriptorPool found = new DescriptorPool()) {
            int fd = agent.call(Nr.ACCESS, other.path(), R_OK) == 0
                    ? found.add(agent.tryOpen(other.path(), O_PATH))
                    : -1;
            return fd < 0 ? FileIdentity.Match.DIFFERENT : hashes.compare(other, "/proc/self/fd/" + fd);
        }
    }

    /**
     * Creates everything. The contents of scratch files come first, then those of copies, then those of containers,
     * then those of segments.
     *
     * @param staged descriptors of the files that already have their content, by their index in the image
     */
    public void create(NewFamily family, ScratchWriter.Contents contents, Map<Integer, Integer> staged)
            throws IOException {
        ScratchWriter scratch = new ScratchWriter(agent);
        scratch.createAll(image.scratch(), contents);
        for (JobFile file : image.files()) {
            Integer complete = staged.get(files.size());
            files.add(pool.add(complete == null ? find(file, contents) : agent.reopen(complete, O_PATH, "a copy")));
        }
        for (Container container : image.containers()) {
            enter(family, container, contents);
        }
        for (Segment segment : image.segments()) {
            new SegmentCalls(agent).create(family.agent(FamilyPlan.KEEPER), segment, contents);
        }
        // Connections come first, because each needs the port of its listener for a moment.
        Map<Integer, Integer> byIndex = new TreeMap<>();
        IntStream.range(0, image.openFiles().size())
                .boxed()
                .sorted(Comparator.comparing(i -> image.openFiles().get(i).content() instanceof OpenFile.Unconnected))
                .forEach(i -> byIndex.put(i, open(image.openFiles().get(i))));
        openFiles.addAll(byIndex.values());
        channels.finish();
        completeListings.forEach(FileCalls::skipEntries);
        for (int i = 0; i < openFiles.size(); i++) {
            Kernel.call(
                    Nr.FCNTL,
                    openFiles.get(i),
                    F_SETFL,
                    image.openFiles().get(i).flags());
        }
        image.members().stream()
                .flatMap(member -> member.files().mapped().stream())
                .distinct()
                .forEach(mapped -> {
                    mappedFiles.add(mapped.name(false), reopen(mapped.file(), O_RDONLY));
                    if (mapped.writable()) {
                        mappedFiles.add(mapped.name(true), reopen(mapped.file(), O_RDWR));
                    }
                });
        scratch.finishAll(image.scratch());
    }

    /** Opens files through the mounts of their container. Otherwise, a directory would lead out of the container. */
    private void enter(NewFamily family, Container container, ScratchWriter.Contents contents) throws IOException {
        int firstPid = container.members().getFirst().pid();
        NewContainer created = new NewContainer(container, family.agent(firstPid));
        created.mount();
        try (UserAgent inside = family.startUserAgent(firstPid)) {
            created.fill(inside, contents);
            for (Container.File file : container.files()) {
                int inner = pool.add(inside.open(file.path(), O_PATH));
                int outer = files.set(file.index(), inner);
                if (outer >= 0
                        && !FileStatus.of(outer)
                                .key()
                                .equals(FileStatus.of(inner).key())) {
                    throw new IOException("a container would find another file at " + file.path());
                }
            }
        }
    }

    /** Returns a descriptor with O_PATH. */
    private int find(JobFile file, ScratchWriter.Contents contents) throws IOException {
        return switch (file) {
            case JobFile.InContainer _ -> -1;
            case JobFile.Local local -> agent.open(local.path(), O_PATH);
            case JobFile.Shared shared -> agent.open(shared.path(), O_PATH);
            case JobFile.Equal equal -> {
                int fd = agent.open(equal.identity().path(), O_PATH);
                if (hashes.compare(equal.identity(), "/proc/self/fd/" + fd) != FileIdentity.Match.SAME) {
                    Descriptors.close(fd);
                    throw new IOException(equal.identity().path() + " has changed during the move");
                }
                yield fd;
            }
            case JobFile.Copy _ -> {
                int fd = FileCalls.noExecFlag(agent, "/tmp") == 0 ? agent.tryOpen("/tmp", O_TMPFILE | O_RDWR) : -1;
                yield fill(fd < 0 ? createMemory(agent, "copy") : fd, contents);
            }
            case JobFile.Unnamed unnamed -> {
                int fd = agent.open(unnamed.directory(), O_TMPFILE | O_RDWR);
                agent.changeMode(fd, unnamed.mode() & S_IALLUGO);
                yield fill(fd, contents);
            }
            case JobFile.Memory memory -> fill(createMemory(agent, memory.name()), contents);
        };
    }

    /** Returns the descriptor of a new file in memory, which belongs to the agent's user. */
    public static int createMemory(UserAgent agent, String name) {
        return agent.take(agent.require("creating shared memory", Nr.MEMFD_CREATE, name, MFD_ALLOW_SEALING));
    }

    /** Closes the descriptor for writing, because no process can have such a file as its program. */
    private int fill(int fd, ScratchWriter.Contents contents) throws IOException {
        try {
            if (!contents.writeNextTo(fd)) {
                throw new IOException("the content of an open file is missing");
            }
            return agent.reopen(fd, O_PATH, "a copy");
        } finally {
            Descriptors.close(fd);
        }
    }

    private int reopen(int file, int flags) {
        return agent.reopen(
                files.get(file), flags & REOPEN_FLAGS, FileCalls.link(RUNTIME, "/proc/self/fd/" + files.get(file)));
    }

    private int open(OpenFile file) {
        return switch (file.content()) {
            case OpenFile.Regular regular -> {
                int fd = pool.add(reopen(regular.file(), file.flags()));
                if (regular.offset() != 0) {
                    Kernel.check(Kernel.call(Nr.LSEEK, fd, regular.offset(), SEEK_SET), "setting the offset of a file");
                }
                yield fd;
            }
            case OpenFile.Listing listing -> {
                int fd = pool.add(reopen(listing.file(), file.flags()));
                if (image.files().get(listing.file()) instanceof JobFile.Shared) {
                    Kernel.check(
                            Kernel.call(Nr.LSEEK, fd, listing.offset(), SEEK_SET), "setting the offset of a directory");
                } else {
                    completeListings.add(fd);
                }
                yield fd;
            }
            case OpenFile.PipeEnd end -> channels.pipe(end, file.flags());
            case OpenFile.TerminalEnd end -> channels.terminal(end, file.flags());
            case OpenFile.SocketEnd end -> channels.connected(end);
            case OpenFile.Unconnected socket -> channels.unconnected(socket);
            case OpenFile.EventCounter counter -> {
                int fd = createBy(Nr.EVENTFD2, 0, counter.isSemaphore() ? 1 : 0);
                RUNTIME.require("setting an eventfd", Nr.WRITE, fd, longs(counter.count()), Long.BYTES);
                yield fd;
            }
            case OpenFile.SignalReader reader -> createBy(Nr.SIGNALFD4, -1, longs(reader.mask()), Long.BYTES, 0);
            case OpenFile.TimerReader timer -> {
                // Only the agent has the clocks of the job.
                int inJob = agent.require("creating a timerfd", Nr.TIMERFD_CREATE, timer.clock(), 0);
                agent.require("setting a timerfd", Nr.TIMERFD_SETTIME, inJob, TIMER_ABSTIME, timer.times());
                int fd = pool.add(agent.take(inJob));
                if (timer.ticks() != 0) {
                    RUNTIME.require("setting a timerfd", Nr.IOCTL, fd, TFD_IOC_SET_TICKS, longs(timer.ticks()));
                }
                yield fd;
            }
            case OpenFile.EventPoll _ -> createBy(Nr.EPOLL_CREATE1, 0);
            case OpenFile.Freed _, OpenFile.Relayed _, OpenFile.ProcessFile _ -> -1;
        };
    }

    private int createBy(int nr, Object... arguments) {
        return pool.add(agent.take(agent.require("creating a descriptor for events", nr, arguments)));
    }

    /** Creates the pipe of a relay, and returns the pump's end. */
    public int createRelayPipe(Relay relay) {
        int capacity = Math.max(PIPE_BYTES, relay.queued().length);
        int reading = channels.pipe(new OpenFile.PipeEnd(relay.id(), "", capacity, relay.queued(), false), O_RDONLY);
        int writing = channels.pipe(new OpenFile.PipeEnd(relay.id(), "", capacity, new byte[0], false), O_WRONLY);
        pipesByRelay.put(relay.id(), relay.isInput() ? reading : writing);
        return relay.isInput() ? writing : reading;
    }

    /** Returns the working directory of the first process, with O_PATH. */
    public int workingDirectory() {
        return directory(image.first().files().directory());
    }

    /** Returns the description behind a descriptor of the job. */
    OpenFile describe(MemberFiles.Descriptor descriptor) {
        return image.openFiles().get(descriptor.openFile());
    }

    /** Returns the open file for a descriptor of the job. */
    int openFile(MemberFiles.Descriptor descriptor) {
        OpenFile file = describe(descriptor);
        boolean isInput = file.isInput(descriptor.number());
        return switch (file.content()) {
            case OpenFile.Relayed(String input, String output) -> {
                int pipe =
                        Objects.requireNonNull(pipesByRelay.get(isInput ? input : output), "the image lacks a relay");
                Kernel.call(Nr.FCNTL, pipe, F_SETFL, file.flags() & O_NONBLOCK);
                yield pipe;
            }
            case OpenFile.Freed _ ->
                opened.computeIfAbsent(
                        isInput ? "/dev/null" : image.outputName(),
                        name -> pool.add(agent.openIn(
                                workingDirectory(),
                                name,
                                isInput ? O_RDWR : O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW)));
            default -> openFiles.get(descriptor.openFile());
        };
    }

    /** Returns a directory, with O_PATH. */
    int directory(int file) {
        return files.get(file);
    }

    int executable(int file) {
        return opened.computeIfAbsent(Integer.toString(file), _ -> pool.add(reopen(file, O_RDONLY)));
    }

    BodyFiles mappedFiles() {
        return mappedFiles;
    }

    /** Must follow the last process, because seals and permissions can forbid new mappings. */
    public void seal() {
        image.segments().forEach(new SegmentCalls(agent)::finish);
        for (int i = 0; i < files.size(); i++) {
            if (image.files().get(i) instanceof JobFile.Memory memory && memory.seals() > 0) {
                Kernel.call(Nr.FCNTL, pool.add(agent.tryReopen(files.get(i), O_RDWR)), F_ADD_SEALS, memory.seals());
            }
        }
    }

    @Override
    public void close() {
        mappedFiles.close();
        pool.close();
        agent.close();
    }
}
