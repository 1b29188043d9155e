package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.holding.UsedFile.Use;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/** A file, directory or plain device, with its index among the files of the image. */
@Numbered(1)
public record RegularFile(
        @Numbered(1) int file, @Numbered(2) long offset) implements Holding {
    private static final Set<String> PLAIN_DEVICES =
            Set.of("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom");

    /** Shells read their scripts through these descriptors: bash, and dash or zsh. */
    private static final Set<Integer> SCRIPT_DESCRIPTORS = Set.of(255, 254, 10, 11);

    static RegularFile readDevice(Description file, HoldingReader job) throws Unmovable {
        if (!PLAIN_DEVICES.contains(file.link())) {
            throw new Unmovable(ObstacleKind.DEVICE, "is a device");
        }
        return new RegularFile(job.files().of(file.first().pid(), file.fd()).index(), 0);
    }

    static Holding read(Description file, HoldingReader job) throws Unmovable {
        boolean isLocked = FileLock.read(file, job) || FuseLocks.read(file, job);
        boolean appends = (file.flags() & O_APPEND) != 0;
        Set<Integer> otherWriters = job.outsiders().writers(file.fd());
        // NFS loses bytes that two nodes append.
        boolean conflicts = appends
                ? !otherWriters.isEmpty()
                        && FileCalls.isOnNfs(file.fd())
                        && !job.scope().standIns().get().containsAll(otherWriters)
                : file.status().type() == S_IFREG && job.outsiders().shares(file);
        // Until a crash, a protected job has the very open files of its caller.
        boolean isKept = job.scope().staysOnNode() && file.status().links() > 0 && !isLocked;
        if (conflicts && !isKept && !(job.scope().nohup() && file.isStandardStream() && !file.writes())) {
            throw Unmovable.shared();
        }
        UsedFile used = job.files().of(file.first().pid(), file.fd());
        used.note(Use.OPEN, true);
        used.note(Use.WRITTEN, file.writes() || isLocked);
        used.note(Use.LOCKED, isLocked);
        used.note(
                Use.SCRIPT,
                file.status().type() == S_IFREG
                        && !file.writes()
                        && SCRIPT_DESCRIPTORS.contains(file.first().number()));
        // The job may later open a file again that it has given to a child.
        boolean isOfCaller = file.holders().stream()
                .anyMatch(holder -> holder.pid() == job.scope().firstPid());
        used.note(Use.STREAM, isOfCaller && file.isStandardStream() && !file.reads() && !isLocked);
        boolean outsidersMatter = isLocked || used.isDeleted() && file.writes();
        used.note(
                Use.OUTSIDER,
                !otherWriters.isEmpty()
                        || outsidersMatter
                                && !job.outsiders().holding(file.fd()).isEmpty());
        long offset = file.first().info("pos", 10);
        return file.status().type() == S_IFDIR && offset != 0
                ? new DirectoryListing(used.index(), offset)
                : new RegularFile(used.index(), offset);
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        int fd = job.reopen(file, flags);
        if (offset != 0) {
            Kernel.check(Kernel.call(Nr.LSEEK, fd, offset, SEEK_SET), "setting the offset of a file");
        }
        return fd;
    }
}
