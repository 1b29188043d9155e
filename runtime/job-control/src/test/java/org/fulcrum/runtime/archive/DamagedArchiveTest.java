package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.input.Damage;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;

/** Feeds the readers of events, losses, figures and snapshots with damaged and oversized input. */
class DamagedArchiveTest {

    private static final Visibility ALL = new Visibility(Caller.runtimeOf("n1"), true);

    private static Path stateDirectory(Path file) {
        return file.resolveSibling("").resolveSibling("");
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void events(@ForAll long seed) throws Exception {
        String event = PackedJson.GSON.toJson(
                StoredEvent.of("n1/1", 5, ClusterEvent.Kind.NODE, "n1", ClusterEvent.Result.DONE, "started"));
        Damage.ofFile(
                "events/1",
                "fulcrum-events 1\n" + (event + "\n").repeat(2),
                seed,
                Damage.Never.class,
                file -> EventLog.merge(new EventLog(stateDirectory(file)).read(0, ALL), List.of(), false));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void losses(@ForAll long seed) throws Exception {
        Damage.ofFile("losses", """
                fulcrum-losses 1
                {"node":"n3","site":"a","sinceMillis":9,"presumed":[],"confirmed":[{"home":"n1","pid":7,"uid":0,"user":"u","command":"c"}]}
                """, seed, Damage.Never.class, file -> new LossTable(file.resolveSibling("")).shown());
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void figures(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "samples/1",
                "fulcrum-samples 1\n" + "9 1 2.0 0.5 800 400 0 0 0\tn1 2.0 0.5 800 400 -1.0\t\n".repeat(2),
                seed,
                Damage.Never.class,
                file -> {
                    SampleLog log = new SampleLog(stateDirectory(file));
                    SampleLog.merge(List.of(log.totals(10))).forEach(SampleLog::clusterSample);
                    log.figuresOf("n1", 10).forEach(SampleLog::nodeSample);
                });
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void snapshots(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "snapshots/1",
                "fulcrum-snapshots 1\n1 9 " + PackedJson.pack(Map.of("timeMillis", 1)) + "\n",
                seed,
                Damage.Never.class,
                file -> new SnapshotLog(stateDirectory(file))
                        .packedAt(5)
                        .ifPresent(packed -> PackedJson.unpack(packed, StoredSnapshot.class)));
    }
}
