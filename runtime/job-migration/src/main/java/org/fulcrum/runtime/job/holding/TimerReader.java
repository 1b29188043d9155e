package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.FileControl.TFD_IOC_SET_TICKS;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.family.TimerValues;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.platform.Numbered;

/** A timerfd, with its unread expirations. Its struct itimerspec has the absolute time on the job's clock. */
@Numbered(10)
public record TimerReader(
        @Numbered(1) int clock,
        @Numbered(2) byte[] times,
        @Numbered(3) long ticks) implements Holding {
    private static final int ITIMERSPEC_BYTES = 32;

    static TimerReader read(Description file) {
        Holder holder = file.first();
        ByteBuffer times = struct(ITIMERSPEC_BYTES);
        RUNTIME.require("reading a timerfd", Nr.TIMERFD_GETTIME, file.fd(), times);
        int clock = (int) holder.info("clockid", 10);
        return new TimerReader(
                clock,
                TimerValues.absolute(head(times, ITIMERSPEC_BYTES), Clocks.of(holder.pid(), clock)),
                holder.info("ticks", 10));
    }

    /** Only the agent has the clocks of the job. */
    @Override
    public int create(int flags, HoldingBuilder job) {
        int inJob = job.agent().require("creating a timerfd", Nr.TIMERFD_CREATE, clock, 0);
        job.agent().require("setting a timerfd", Nr.TIMERFD_SETTIME, inJob, TIMER_ABSTIME, times);
        int fd = job.take(inJob);
        if (ticks != 0) {
            RUNTIME.require("setting a timerfd", Nr.IOCTL, fd, TFD_IOC_SET_TICKS, longs(ticks));
        }
        return fd;
    }
}
