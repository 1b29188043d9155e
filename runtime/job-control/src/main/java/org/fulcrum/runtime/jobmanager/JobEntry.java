package org.fulcrum.runtime.jobmanager;

import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.jspecify.annotations.Nullable;

/**
 * A job whose home this node is or was. The names of the components are the keys of the stored format.
 *
 * @param boot identifies the boot of the machine in which the pids are valid
 * @param successor the new home after {@code LEFT}, or the id of the enclosing job after {@code MERGED}
 * @param waitStatus status of wait(2), if known
 * @param changedMillis time at which the job reached this stage
 * @param orphans start times of the members whose parent is no member, by pid
 */
record JobEntry(
        Job job,
        Stage stage,
        String boot,
        String successor,
        @Nullable Integer waitStatus,
        long changedMillis,
        Map<Integer, Long> orphans) {
    enum Stage {
        RUNNING,
        LEFT,
        MERGED,
        ENDED,
        LOST
    }

    JobEntry {
        Stream.of(job.id(), job.name(), job.command(), job.user(), stage, boot, successor)
                .forEach(Objects::requireNonNull);
        orphans = Map.copyOf(orphans);
    }

    static JobEntry running(Job job, String boot, Map<Integer, Long> orphans) {
        return new JobEntry(job, Stage.RUNNING, boot, "", null, System.currentTimeMillis(), orphans);
    }

    JobEntry closed(Stage last, String next, OptionalInt status) {
        return new JobEntry(
                job,
                last,
                boot,
                next,
                status.isPresent() ? status.getAsInt() : null,
                System.currentTimeMillis(),
                Map.of());
    }

    boolean isRunning() {
        return stage == Stage.RUNNING;
    }
}
