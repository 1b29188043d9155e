package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordFiles;
import org.fulcrum.runtime.wire.RecordStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest rolling reboot that this node knows. It survives a reboot. Thread-safe. */
final class PlanStore {
    private static final Logger LOG = LoggerFactory.getLogger(PlanStore.class);
    private static final int VERSION = 1;
    private static final String NAME = "latest";

    private final RecordStore<RebootPlan> files;
    private volatile Optional<RebootPlan> plan = Optional.empty();

    /** The last plan of the former leader, which may have got further than its successor knows. */
    private volatile Optional<RebootPlan> superseded = Optional.empty();

    /** The nodes of a plan that have not been rebooted yet. */
    private volatile Set<String> due = Set.of();

    PlanStore(Path stateDirectory) {
        this(new RecordFiles<>(stateDirectory.resolve("reboot"), ".plan", RebootPlan.class, VERSION));
    }

    PlanStore(RecordStore<RebootPlan> files) {
        this.files = files;
        try {
            files.readAll().stream().findFirst().ifPresent(this::set);
        } catch (IOException e) {
            LOG.error(LogEvent.FILE_ERROR, "cannot read the latest rolling reboot: {}", Failures.describe(e));
        }
    }

    Optional<RebootPlan> get() {
        return plan;
    }

    /** Returns the entry of a node. After a change of the leader, this is the entry that the former leader wrote. */
    Optional<RebootPlan.Node> entryOf(String node) {
        return plan.map(latest -> superseded.filter(latest::isSameAs).orElse(latest))
                .flatMap(found -> found.node(node));
    }

    boolean isDue(String node) {
        return due.contains(node);
    }

    private void set(RebootPlan next) {
        plan = Optional.of(next);
        due = next.nodes().stream()
                .filter(node -> node.stage() == RebootStage.WAITING || node.isPostponed())
                .map(RebootPlan.Node::name)
                .collect(Collectors.toSet());
    }

    /**
     * Takes a plan unless a later one is known, and returns the latest. A cancellation stays, even if a plan of the
     * same leader does not have it. Only a change that a new runtime needs goes to the disk.
     */
    synchronized RebootPlan merge(RebootPlan other) throws IOException {
        RebootPlan known = plan.orElse(other);
        RebootPlan next;
        if (known.isSameAs(other) && known.isSupersededBy(other)) {
            superseded = Optional.of(known);
            next = other.withWarningsOf(known);
        } else if (known.isSameAs(other) && other.isSupersededBy(known)) {
            next = known;
        } else if (known.isSameAs(other)) {
            next = (other.version() >= known.version() ? other.withWarningsOf(known) : known)
                    .stopped(known.stop())
                    .stopped(other.stop());
        } else {
            next = other.startedMillis() >= known.startedMillis() ? other : known;
        }
        if (plan.isEmpty() || !next.essence().equals(known.essence())) {
            files.store(NAME, next);
        }
        set(next);
        return next;
    }
}
