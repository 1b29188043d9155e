package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.KCMP_EPOLL_TFD;
import static org.fulcrum.runtime.abi.PollEvents.EPOLL_CTL_ADD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.platform.Numbered;

/** An epoll instance. {@link MemberFiles#watches} has its entries. */
@Numbered(11)
public record EventPoll() implements Holding {
    /** An entry must be added by a process that has the watched file under the entry's number. */
    static EventPoll read(Description file, HoldingReader job) throws Unmovable {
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
            job.watchesOf(owner.pid())
                    .add(new MemberFiles.Watch(
                            owner.number(),
                            watched,
                            Integer.parseUnsignedInt(words.get(2), 16),
                            Long.parseUnsignedLong(words.get(4), 16)));
        }
        return new EventPoll();
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        return job.createBy("creating an epoll instance", Nr.EPOLL_CREATE1, 0);
    }

    /** Makes a process add one of its entries. The process must have all its descriptors. */
    public static void add(SystemCalls process, MemberFiles.Watch watch) {
        ByteBuffer event =
                struct(Integer.BYTES + Long.BYTES).putInt(watch.events()).putLong(watch.data());
        process.require(
                "watching descriptor " + watch.descriptor() + " with epoll",
                Nr.EPOLL_CTL,
                watch.epoll(),
                EPOLL_CTL_ADD,
                watch.descriptor(),
                event.clear());
    }
}
