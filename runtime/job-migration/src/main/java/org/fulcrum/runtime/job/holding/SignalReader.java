package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.Numbered;

/** A signalfd. */
@Numbered(9)
public record SignalReader(@Numbered(1) long mask) implements Holding {
    static SignalReader read(Description file) {
        return new SignalReader(file.first().info("sigmask", 16));
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        return job.createBy("creating a signalfd", Nr.SIGNALFD4, -1, longs(mask), Long.BYTES, 0);
    }
}
