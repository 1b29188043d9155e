package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.INOTIFY_IOC_SETNEXTWD;
import static org.fulcrum.runtime.abi.FileControl.IN_READS;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH_CLOEXEC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.MountPlan;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.Numbered;

/** An inotify instance. The kernel cannot queue an event again, so the job must have read all events. */
@Numbered(15)
public record FileWatcher(@Numbered(1) List<Watch> watches) implements Holding {
    private static final int KERNEL_MINOR_BITS = 20;

    /** A watch, with its number for the job, and the index of its file in the image. */
    public record Watch(
            @Numbered(1) int number,
            @Numbered(2) int file,
            @Numbered(3) int events) {}

    /** Reads lines such as {@code inotify wd:1 ino:3f2 sdev:800001 mask:2 fhandle-type:1 f_handle:f203}. */
    static FileWatcher read(Description file, HoldingReader job) throws Unmovable {
        int pid = file.first().pid();
        List<Watch> watches = new ArrayList<>();
        for (String line : ProcFs.text(pid, "fdinfo/" + file.first().number())
                .orElse("")
                .lines()
                .filter(text -> text.startsWith("inotify "))
                .toList()) {
            Map<String, String> fields = Stream.of(line.split(" "))
                    .skip(1)
                    .map(word -> word.split(":", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
            int events = (int) number(fields, "mask");
            if ((events & IN_READS) != 0) {
                job.noteWatchOfReads();
                throw new Unmovable(Obstacle.DESCRIPTOR, "reports reads, and would report those of the move");
            }
            UsedFile watched = job.files().of(pid, open(fields, pid, job));
            if (!job.outsiders().writers(watched.fd()).isEmpty()) {
                throw new Unmovable(
                        Obstacle.DESCRIPTOR, "watches " + watched.path() + ", which a process outside the job writes");
            }
            watched.note(UsedFile.Use.OPEN, true);
            watched.note(UsedFile.Use.WATCHED, true);
            watches.add(new Watch((int) number(fields, "wd"), watched.index(), events));
        }
        if (job.scope().isFrozen() && FileCalls.number(file.fd(), FIONREAD) > 0) {
            throw new Unmovable(Obstacle.BUSY, "has unread events");
        }
        watches.sort(Comparator.comparingInt(Watch::number));
        return new FileWatcher(watches);
    }

    private static long number(Map<String, String> fields, String name) {
        return Long.parseUnsignedLong(fields.getOrDefault(name, "0"), 16);
    }

    /**
     * The kernel shows only the inode of a watch. Unless the job has the file open, its handle must lead to its path.
     */
    private static int open(Map<String, String> fields, int pid, HoldingReader job) throws Unmovable {
        long major = number(fields, "sdev") >> KERNEL_MINOR_BITS;
        long minor = number(fields, "sdev") & (1 << KERNEL_MINOR_BITS) - 1;
        for (Description open : job.descriptions()) {
            if (open.status().inode() == number(fields, "ino")
                    && open.status().device() == (minor << Integer.SIZE | major)) {
                return open.fd();
            }
        }
        byte[] bytes = HexFormat.of().parseHex(fields.getOrDefault("f_handle", ""));
        byte[] handle = struct(Long.BYTES + bytes.length)
                .putInt(bytes.length)
                .putInt((int) number(fields, "fhandle-type"))
                .put(bytes)
                .array();
        String root = "/proc/" + pid + "/root";
        for (String point : MountPlan.pointsOf(ProcFs.text(pid, "mountinfo").orElse(""), major + ":" + minor)) {
            try (PinnedFile found = PinnedFile.find(root + point + "/");
                    PinnedFile mount = found.child(".", O_DIRECTORY)) {
                int fd = job.files().own((int) RUNTIME.call(Nr.OPEN_BY_HANDLE_AT, mount.fd(), handle, O_PATH_CLOEXEC));
                if (fd >= 0
                        && FileStatus.ofTarget(root + FileCalls.link(RUNTIME, "/proc/self/fd/" + fd))
                                .map(FileStatus::key)
                                .equals(Optional.of(FileStatus.of(fd).key()))) {
                    return fd;
                }
            }
        }
        throw new Unmovable(Obstacle.DESCRIPTOR, "watches a file whose path is unknown");
    }

    /** The watches come last, because they must not report how the job is built. */
    @Override
    public int create(int flags, HoldingBuilder job) {
        int fd = job.createBy("creating an inotify instance", Nr.INOTIFY_INIT1, 0);
        job.afterProcesses(() -> {
            UserAgent agent = job.agent();
            int instance = agent.give(fd);
            for (Watch watch : watches) {
                int file = agent.give(job.file(watch.file));
                agent.require("numbering a watch of inotify", Nr.IOCTL, instance, INOTIFY_IOC_SETNEXTWD, watch.number);
                agent.require(
                        "watching " + job.pathOf(watch.file),
                        Nr.INOTIFY_ADD_WATCH,
                        instance,
                        "/proc/self/fd/" + file,
                        watch.events);
                agent.call(Nr.CLOSE, file);
            }
            agent.call(Nr.CLOSE, instance);
        });
        return fd;
    }
}
