package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.FileControl.KCMP_EPOLL_TFD;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_ASYNC;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.inventory.Description.Holder;
import org.fulcrum.runtime.linux.inventory.UsedFile.Use;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.platform.job.FileLock;
import org.fulcrum.runtime.platform.job.MemberFiles;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.OpenFile;
import org.fulcrum.runtime.platform.job.TimerValues;

/** Reads what is behind the open file descriptions of a job. */
final class OpenFileStates {
    private static final int ITIMERSPEC_BYTES = 32;
    private static final Pattern PROCESS_FILE = Pattern.compile("/proc/[0-9]+(/[^ ]+)?");
    private static final Set<String> PLAIN_DEVICES =
            Set.of("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom");

    /** Shells read their scripts through these descriptors: bash, and dash or zsh. */
    private static final Set<Integer> SCRIPT_DESCRIPTORS = Set.of(255, 254, 10, 11);

    private final JobScope scope;
    private final List<Description> all;
    private final Outsiders outsiders;
    private final UsedFiles files;
    private final JobFindings findings;
    private final CallerStreams streams;
    private final PipeStates pipes;
    private final SocketStates sockets;
    private final Map<Integer, List<MemberFiles.Watch>> watchesByPid = new HashMap<>();
    private final Map<Integer, List<FileLock>> locksByPid = new HashMap<>();
    private final Map<Long, Boolean> isFuseByDevice = new HashMap<>();

    OpenFileStates(
            JobScope scope,
            List<Description> all,
            Outsiders outsiders,
            UsedFiles files,
            CallerStreams streams,
            JobFindings findings) {
        this.streams = streams;
        this.scope = scope;
        this.all = all;
        this.outsiders = outsiders;
        this.files = files;
        this.findings = findings;
        pipes = new PipeStates(all, outsiders, scope.isFrozen());
        sockets = new SocketStates(all, outsiders, scope.scratchDirectories(), findings);
    }

    List<MemberFiles.Watch> watchesOf(int pid) {
        return watchesByPid.computeIfAbsent(pid, _ -> new ArrayList<>());
    }

    List<FileLock> locksOf(int pid) {
        return locksByPid.computeIfAbsent(pid, _ -> new ArrayList<>());
    }

    /** Returns the state of a description, or adds a finding. */
    OpenFile read(Description file) {
        try {
            return new OpenFile(file.flags(), content(file));
        } catch (Unmovable e) {
            String text = "descriptor " + file.first().number() + " (" + file.link() + ") " + e.getMessage();
            if (e.kind() == Obstacle.OUTSIDER && CallerStreams.mayBeStream(file)) {
                return streams.replace(file, text);
            }
            findings.block(
                    e.kind(),
                    file.first().pid(),
                    text + (e.kind() == Obstacle.BUSY ? "; try again" : "; wait until the job has closed it"));
            return new OpenFile(file.flags(), new OpenFile.Freed());
        }
    }

    private OpenFile.Content content(Description file) throws Unmovable {
        OpenFile.Content relayed = scope.relayedPipes().get(file.status().key());
        if (relayed != null) {
            return relayed;
        }
        if ((file.flags() & O_ASYNC) != 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "sends signals (O_ASYNC)");
        }
        if (file.link().startsWith("anon_inode:")) {
            return eventFile(file);
        }
        return switch (file.status().type()) {
            case S_IFREG, S_IFDIR ->
                PROCESS_FILE.matcher(file.link()).matches()
                        ? new OpenFile.ProcessFile(file.link(), file.first().info("pos", 10))
                        : regular(file);
            case S_IFIFO -> pipe(file);
            case S_IFSOCK -> sockets.read(file);
            default -> device(file);
        };
    }

    private OpenFile.Content pipe(Description file) throws Unmovable {
        OpenFile.PipeEnd end = pipes.pipe(file);
        if (!end.path().isEmpty() && !scope.isScratch(end.path())) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a named pipe outside the scratch directories");
        }
        if (!end.path().isEmpty()) {
            files.of(file.first().pid(), file.fd()).note(Use.OPEN, true);
        }
        return end;
    }

    private OpenFile.Content device(Description file) throws Unmovable {
        if (PipeStates.isTerminal(file)) {
            return pipes.terminal(file);
        }
        if (!PLAIN_DEVICES.contains(file.link())) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a device");
        }
        return new OpenFile.Regular(files.of(file.first().pid(), file.fd()).index(), 0);
    }

    private OpenFile.Content regular(Description file) throws Unmovable {
        boolean isLocked = readLocks(file) || readFuseLocks(file);
        boolean appends = (file.flags() & O_APPEND) != 0;
        boolean hasOtherWriter = outsiders.writes(file.fd());
        boolean conflicts = appends
                ? hasOtherWriter && FileCalls.isOnNfs(file.fd()) // NFS loses bytes that two nodes append
                : file.status().type() == S_IFREG && outsiders.shares(file);
        if (conflicts && !(scope.nohup() && file.isStandardStream() && !file.writes())) {
            throw Unmovable.shared();
        }
        UsedFile used = files.of(file.first().pid(), file.fd());
        used.note(Use.OPEN, true);
        used.note(Use.WRITTEN, file.writes() || isLocked);
        used.note(Use.LOCKED, isLocked);
        used.note(
                Use.SCRIPT,
                file.status().type() == S_IFREG
                        && !file.writes()
                        && SCRIPT_DESCRIPTORS.contains(file.first().number()));
        // The job may later open a file again that it has given to a child.
        boolean isOfCaller = file.holders().stream().anyMatch(holder -> holder.pid() == scope.firstPid());
        used.note(Use.STREAM, isOfCaller && file.isStandardStream() && !file.reads() && !isLocked);
        boolean outsidersMatter = isLocked || used.isDeleted() && file.writes();
        used.note(
                Use.OUTSIDER,
                hasOtherWriter
                        || outsidersMatter && !outsiders.holding(file.fd()).isEmpty());
        long offset = file.first().info("pos", 10);
        return file.status().type() == S_IFDIR && offset != 0
                ? new OpenFile.Listing(used.index(), offset)
                : new OpenFile.Regular(used.index(), offset);
    }

    /**
     * Reads lines such as {@code lock: 1: POSIX ADVISORY WRITE 712 08:01:5391 0 EOF}. Returns whether there are any.
     */
    private boolean readLocks(Description file) throws Unmovable {
        boolean any = false;
        for (Holder holder : file.holders()) {
            for (List<String> words : holder.info("lock")) {
                if (!words.get(2).equals("ADVISORY")) {
                    throw new Unmovable(Obstacle.DESCRIPTOR, "has a lease");
                }
                if (outsiders.shares(file) || outsiders.waitsForLock(words.get(5))) {
                    throw new Unmovable(
                            Obstacle.DESCRIPTOR, "has a lock that a process outside the job shares or waits for");
                }
                long start = Long.parseLong(words.get(6));
                long length = words.get(7).equals("EOF") ? 0 : Long.parseLong(words.get(7)) - start + 1;
                locksOf(holder.pid())
                        .add(new FileLock(
                                FileLock.Kind.valueOf(words.get(1)),
                                holder.number(),
                                words.get(3).equals("WRITE"),
                                start,
                                length));
                any = true;
            }
        }
        return any;
    }

    /** Returns whether there are any. */
    private boolean readFuseLocks(Description file) throws Unmovable {
        boolean mayHaveLocks = file.status().type() == S_IFREG
                && (file.flags() & O_PATH) == 0
                && isFuseByDevice.computeIfAbsent(file.status().device(), _ -> FileCalls.isOnFuse(file.fd()));
        if (!mayHaveLocks) {
            return false;
        }
        List<Description> alike = all.stream()
                .filter(other -> (other.flags() & O_PATH) == 0
                        && other.status().key().equals(file.status().key()))
                .toList();
        List<FuseLocks.Held> locks = new FuseLocks(alike).heldThrough(file);
        if (!locks.isEmpty() && outsiders.shares(file)) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "has a lock that a process outside the job shares");
        }
        locks.forEach(held -> locksOf(held.pid()).add(held.lock()));
        return !locks.isEmpty();
    }

    private OpenFile.Content eventFile(Description file) throws Unmovable {
        if (outsiders.shares(file)) {
            throw Unmovable.shared();
        }
        Holder holder = file.first();
        return switch (file.link()) {
            case "anon_inode:[eventfd]" -> eventCounter(file);
            case "anon_inode:[signalfd]" -> new OpenFile.SignalReader(holder.info("sigmask", 16));
            case "anon_inode:[timerfd]" -> {
                ByteBuffer times = struct(ITIMERSPEC_BYTES);
                RUNTIME.require("reading a timerfd", Nr.TIMERFD_GETTIME, file.fd(), times);
                int clock = (int) holder.info("clockid", 10);
                byte[] absolute = TimerValues.absolute(head(times, ITIMERSPEC_BYTES), Clocks.of(holder.pid(), clock));
                yield new OpenFile.TimerReader(clock, absolute, holder.info("ticks", 10));
            }
            case "anon_inode:[eventpoll]" -> eventPoll(file);
            default -> throw new Unmovable(Obstacle.DESCRIPTOR, "cannot be created on another node");
        };
    }

    private OpenFile.Content eventCounter(Description file) throws Unmovable {
        long count = file.first().info("eventfd-count", 16);
        if (!scope.isFrozen() || !file.first().info("eventfd-semaphore").isEmpty()) {
            return new OpenFile.EventCounter(count, file.first().info("eventfd-semaphore", 10) != 0);
        }
        if (count < 0) {
            throw new Unmovable(Obstacle.BUSY, "has a count that is too high to be examined");
        }
        return new OpenFile.EventCounter(count, FileCalls.isSemaphore(file.fd(), count));
    }

    /** An entry must be added by a process that has the watched file under the entry's number. */
    private OpenFile.Content eventPoll(Description file) throws Unmovable {
        Map<Integer, Integer> entriesByNumber = new HashMap<>();
        for (List<String> words : file.first().info("tfd")) {
            int watched = Integer.parseInt(words.getFirst());
            int earlier = entriesByNumber.merge(watched, 1, Integer::sum) - 1;
            Holder owner = file.holders().stream()
                    .filter(h -> RUNTIME.call(
                                    Nr.KCMP,
                                    h.pid(),
                                    h.pid(),
                                    KCMP_EPOLL_TFD,
                                    watched,
                                    ints(h.number(), watched, earlier))
                            == 0)
                    .findFirst()
                    .orElseThrow(() -> new Unmovable(Obstacle.BUSY, "watches a descriptor that is closed"));
            watchesOf(owner.pid())
                    .add(new MemberFiles.Watch(
                            owner.number(),
                            watched,
                            Integer.parseUnsignedInt(words.get(2), 16),
                            Long.parseUnsignedLong(words.get(4), 16)));
        }
        return new OpenFile.EventPoll();
    }
}
