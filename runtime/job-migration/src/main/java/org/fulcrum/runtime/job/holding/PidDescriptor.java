package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A pidfd.
 *
 * @param pid the process in the job; 0 if it has ended and was reaped
 */
@Numbered(14)
public record PidDescriptor(@Numbered(1) int pid) implements Holding {
    static PidDescriptor read(Description file, HoldingReader job) throws Unmovable {
        int local = (int) file.first().info("Pid", 10);
        if (local < 0) {
            return new PidDescriptor(0);
        }
        Integer pid = job.pidsInJob().get(local);
        if (pid != null && (file.flags() & O_EXCL) == 0) {
            return new PidDescriptor(pid);
        }
        boolean isNewChild = pid == null
                && local != 0
                && !job.scope().isFrozen()
                && !job.outsiders().contains(local);
        throw new Unmovable(
                isNewChild ? Obstacle.BUSY : Obstacle.DESCRIPTOR,
                "stands for a thread, or for a process outside the job");
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        return pid == 0
                ? job.own(job.keeper().pidfdOfEndedChild())
                : job.createBy("opening a pidfd", Nr.PIDFD_OPEN, pid, 0);
    }
}
