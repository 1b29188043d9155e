package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.FileControl.F_ADD_SEALS;
import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.OpenFlags.MFD_ALLOW_SEALING;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_TMPFILE;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.NewContainer;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.holding.BrokenConnection;
import org.fulcrum.runtime.job.holding.FreedStream;
import org.fulcrum.runtime.job.holding.HoldingBuilder;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.holding.PipeEnd;
import org.fulcrum.runtime.job.holding.RelayedStream;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.ipc.IpcObject;
import org.fulcrum.runtime.job.ipc.Segment;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.scratch.ScratchWriter;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.FileIdentity;

/**
 * Creates and opens the files of a job at its new home, as the job's user. The methods return descriptors of the
 * runtime. Must be closed before the job resumes, or its pipes would never end. The methods for single processes are
 * thread-safe.
 */
public final class NewFiles implements AutoCloseable {
    private static final int PIPE_BYTES = 64 << 10;

    private final UserAgent agent;
    private final JobImage image;
    private final JobBuilder.Place place;
    private final JobBuilder.Observer observer;
    private final DescriptorPool pool = new DescriptorPool();
    private final NewFamily family;
    private final HoldingBuilder holdings;
    private final NewContainers containers;
    private final List<Integer> files = new ArrayList<>();
    private final List<Integer> openFiles = new ArrayList<>();
    private final Map<String, Integer> opened = new HashMap<>();
    private final Map<String, Integer> pipesByRelay = new HashMap<>();
    private final BodyFiles mappedFiles = new BodyFiles();

    /** The indexes of the preserved files that differ from the files of this node. */
    private final Set<Integer> replaced = new HashSet<>();

    NewFiles(NewFamily family, JobImage image, JobBuilder.Place place, JobBuilder.Observer observer) {
        this.observer = observer;
        this.family = family;
        this.image = image;
        this.place = place;
        agent = family.startUserAgent(0);
        containers = new NewContainers(family, image, pool);
        holdings = new HoldingBuilder(
                family.agent(FamilyPlan.KEEPER),
                agent,
                pool,
                family.sessions(),
                new HoldingBuilder.PresentFiles(image.files(), files, image.scratchDirectories(), image.scratch()));
    }

    /** Creates everything. A job that is rebuilt {@link InPlace} finds its scratch files and System V objects. */
    void create(ImageReader reader, Staging staged, long startedMillis) throws IOException {
        StaleCaches.drop(agent, image, startedMillis);
        ScratchWriter scratch = new ScratchWriter(agent);
        List<ScratchEntry> created = place.isInPlace() ? List.of() : image.scratch();
        for (ScratchEntry entry : image.scratch()) {
            if (place.isInPlace() && entry.hasContent()) {
                skip(reader, Entries.scratch(entry.path()));
            }
        }
        scratch.createAll(created, staged.scratch(), (path, fd) -> reader.readFile(Entries.scratch(path), fd));
        for (JobFile file : image.files()) {
            Integer complete = staged.files().get(files.size());
            files.add(pool.add(complete == null ? find(file, reader) : adopt(file, complete)));
        }
        if (!image.containers().isEmpty()) { // a sandbox directory is recognized by the times of its files
            scratch.setFileTimes(created);
        }
        containers.begin(holdings);
        for (Container container : image.containers()) {
            enter(container, reader);
        }
        for (IpcObject object : image.systemV()) {
            if (!place.isInPlace()) {
                create(object, reader);
            } else if (object instanceof Segment segment) {
                skip(reader, Entries.segment(segment.id()));
            }
        }
        openFiles.addAll(holdings.createAll(image.openFiles()));
        place.keptFiles().ifPresent(kept -> kept.forEach(openFiles::set));
        image.members().stream()
                .flatMap(member -> member.files().mapped().stream())
                .distinct()
                .forEach(mapped -> {
                    mappedFiles.add(mapped.name(false), holdings.openCopy(mapped.file(), O_RDONLY));
                    if (mapped.writable()) {
                        mappedFiles.add(mapped.name(true), holdings.openCopy(mapped.file(), O_RDWR));
                    }
                });
        scratch.finishAll(created);
    }

    private void create(IpcObject object, ImageReader reader) throws IOException {
        object.create(family.agent(FamilyPlan.KEEPER), agent);
        if (object instanceof Segment segment) {
            read(reader, Entries.segment(segment.id()), pool.add(segment.open(agent, true)));
        }
    }

    private static void skip(ImageReader reader, String entry) throws IOException {
        long unusedSize = reader.readContent(entry, (_, _, _) -> {});
    }

    /** Opens files through the mounts of their container. Otherwise, a directory would lead out of the container. */
    private void enter(Container container, ImageReader reader) throws IOException {
        ScratchWriter.Contents contents =
                (path, fd) -> reader.readFile(Entries.inContainer(container.firstPid(), path), fd);
        NewContainer created = containers.mount(container, contents);
        try (UserAgent inside = family.startUserAgent(container.firstPid())) {
            created.fill(inside, contents);
            for (Container.File file : container.files()) {
                if (replaced.contains(file.index())) {
                    continue;
                }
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

    /** Like {@link #find}, for a file that has its content. */
    private int adopt(JobFile file, int complete) {
        int copy = agent.reopen(complete, O_PATH, "a copy");
        return file instanceof JobFile.Preserved preserved ? preferLocal(preserved, copy) : copy;
    }

    /** Returns a descriptor with O_PATH. */
    private int find(JobFile file, ImageReader reader) throws IOException {
        return switch (file) {
            case JobFile.InContainer _, JobFile.Unused _ -> -1;
            case JobFile.Local local -> agent.open(local.path(), O_PATH);
            case JobFile.Shared shared -> agent.open(shared.path(), O_PATH);
            case JobFile.Equal equal -> {
                int fd = agent.open(equal.identity().path(), O_PATH);
                if (place.hashes().compare(equal.identity(), "/proc/self/fd/" + fd) != FileIdentity.Match.SAME) {
                    Descriptors.close(fd);
                    throw new IOException(equal.identity().path() + " has changed during the move");
                }
                yield fd;
            }
            case JobFile.Copy _ -> fill(createCopy(), reader);
            case JobFile.Preserved preserved -> preferLocal(preserved, fill(createCopy(), reader));
            case JobFile.Unnamed unnamed -> {
                int fd = agent.open(unnamed.directory(), O_TMPFILE | O_RDWR);
                agent.changeMode(fd, unnamed.mode() & S_IALLUGO);
                yield fill(fd, reader);
            }
            case JobFile.Memory memory -> fill(createMemory(agent, memory.name()), reader);
            case JobFile.Mailbox mailbox ->
                fill(
                        agent.open(
                                observer.createMailbox(
                                                mailbox.path(),
                                                ProcessId.of(family.agent(mailbox.owner())
                                                        .localPid()))
                                        .toString(),
                                O_RDWR | O_NOFOLLOW),
                        reader);
        };
    }

    /** Returns the descriptor of a new file in memory, which belongs to the agent's user. */
    public static int createMemory(UserAgent agent, String name) {
        return agent.take(agent.require("creating shared memory", Nr.MEMFD_CREATE, name, MFD_ALLOW_SEALING));
    }

    private int createCopy() {
        int fd = FileCalls.noExecFlag(agent, "/tmp") == 0 ? agent.tryOpen("/tmp", O_TMPFILE | O_RDWR) : -1;
        return fd < 0 ? createMemory(agent, "copy") : fd;
    }

    /**
     * Reads the next file. Closes the descriptor for writing, because no process can have such a file as its program.
     */
    private int fill(int fd, ImageReader reader) throws IOException {
        try {
            read(reader, Entries.file(files.size()), fd);
            return agent.reopen(fd, O_PATH, "a copy");
        } finally {
            Descriptors.close(fd);
        }
    }

    private static void read(ImageReader reader, String name, int fd) throws IOException {
        if (!reader.readFile(name, fd)) {
            throw new IOException("the image lacks the content of " + name);
        }
    }

    /** With the node's own file, a program keeps its path in /proc, and shares its pages with other programs. */
    private int preferLocal(JobFile.Preserved file, int copy) {
        String path = file.path();
        try (DescriptorPool opened = new DescriptorPool()) {
            int local = opened.add(agent.tryOpen(path, O_NONBLOCK));
            if (local < 0
                    || !(file.isShared() && FileStatus.of(local).is(file.inode(), file.bornNanos()))
                            && !haveSameBytes(file, local, opened.add(agent.reopen(copy, O_RDONLY, "a copy")))) {
                replaced.add(files.size());
                return copy;
            }
            opened.add(copy);
            return agent.reopen(local, O_PATH, path);
        }
    }

    /** Programs and libraries are read through the cache, because the job is about to map them. */
    private boolean haveSameBytes(JobFile.Preserved file, int local, int copy) {
        if (!file.isShared()) {
            return FileCalls.haveSameBytes(local, copy);
        }
        try (UncachedFile shared = UncachedFile.direct(RUNTIME, agent.reopen(local, O_NONBLOCK, file.path()))) {
            return FileCalls.haveSameBytes(shared.fd(), copy);
        }
    }

    /** Creates the pipe of a relay, and returns the pump's end. */
    public int createRelayPipe(Relay relay) {
        int capacity = Math.max(PIPE_BYTES, relay.queued().length);
        int reading = new PipeEnd(relay.id(), "", capacity, relay.queued(), false, false).create(O_RDONLY, holdings);
        int writing = new PipeEnd(relay.id(), "", capacity, new byte[0], false, false).create(O_WRONLY, holdings);
        pipesByRelay.put(relay.id(), relay.isInput() ? reading : writing);
        return relay.isInput() ? writing : reading;
    }

    /** Returns the working directory of the first process, with O_PATH. */
    public int workingDirectory() {
        return directory(image.firstFiles().directory());
    }

    /** Returns the description behind a descriptor of the job. */
    OpenFile describe(MemberFiles.Descriptor descriptor) {
        return image.openFiles().get(descriptor.openFile());
    }

    /** Returns the open file for a descriptor of the job. */
    synchronized int openFile(MemberFiles.Descriptor descriptor) {
        OpenFile file = describe(descriptor);
        boolean isInput = file.isInput(descriptor.number());
        return switch (file.content()) {
            case RelayedStream(String input, String output) -> {
                int pipe =
                        Objects.requireNonNull(pipesByRelay.get(isInput ? input : output), "the image lacks a relay");
                Kernel.call(Nr.FCNTL, pipe, F_SETFL, file.flags() & O_NONBLOCK);
                yield pipe;
            }
            case FreedStream _ ->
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

    synchronized int executable(int file) {
        return opened.computeIfAbsent(Integer.toString(file), _ -> holdings.reopen(file, O_RDONLY));
    }

    /** Returns the live connections that the job has lost. */
    List<ResetFile.Reset> resets() {
        Set<Integer> kept = place.keptFiles().map(Map::keySet).orElse(Set.of());
        Map<Integer, ResetFile.Reset> byOpenFile = new TreeMap<>();
        for (JobImage.Member member : image.members()) {
            for (MemberFiles.Descriptor descriptor : member.files().descriptors()) {
                if (describe(descriptor).content() instanceof BrokenConnection broken
                        && !broken.peer().isEmpty()
                        && !kept.contains(descriptor.openFile())) {
                    byOpenFile.putIfAbsent(
                            descriptor.openFile(),
                            new ResetFile.Reset(
                                    ProcessId.of(family.agent(member.pid()).localPid()), broken.peer()));
                }
            }
        }
        return List.copyOf(byOpenFile.values());
    }

    BodyFiles mappedFiles() {
        return mappedFiles;
    }

    /** Must follow the last process, because seals and permissions can forbid new mappings. */
    public void seal() {
        if (!place.isInPlace()) {
            image.systemV().forEach(object -> object.finish(agent));
        }
        for (int i = 0; i < files.size(); i++) {
            if (image.files().get(i) instanceof JobFile.Memory memory && memory.seals() > 0) {
                Kernel.call(Nr.FCNTL, pool.add(agent.tryReopen(files.get(i), O_RDWR)), F_ADD_SEALS, memory.seals());
            }
        }
        holdings.finish();
        containers.replaceStarters(this::openFile);
    }

    @Override
    public void close() {
        mappedFiles.close();
        pool.close();
        agent.close();
    }
}
