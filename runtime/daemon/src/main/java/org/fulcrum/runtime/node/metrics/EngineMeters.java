package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.move.Engine;

/** The meters of programs and moves. Only the home node counts a program, so sums over all nodes are correct. */
record EngineMeters(Engine engine) {
    private static final List<String> RESULTS = List.of("moved", "refused", "rolled_back", "lost", "ended");
    private static final List<Integer> BUCKETS_MILLIS =
            List.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000);

    void bindTo(MeterRegistry registry) {
        for (Residency state : Residency.values()) {
            Gauge.builder(
                            "fulcrum.programs",
                            () -> engine.homeProcesses().stream()
                                    .filter(process -> process.residency() == state)
                                    .count())
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .description("Managed programs whose home is this node.")
                    .register(registry);
        }
        Gauge.builder("fulcrum.guests", () -> engine.guests().size())
                .description("Programs of other nodes that run on this node.")
                .register(registry);
        FunctionCounter.builder("fulcrum.forwarded.calls", engine, Engine::forwardedCalls)
                .description("System calls that this node has executed for its programs on other nodes.")
                .register(registry);
        FunctionCounter.builder("fulcrum.programs.lost", engine, Engine::lostProcesses)
                .description("Programs of this node that were lost with their host.")
                .register(registry);
        bindMoves(registry);
    }

    private void bindMoves(MeterRegistry registry) {
        // Prometheus sees no increase in a series that begins with 1.
        for (MoveCause cause : MoveCause.values()) {
            RESULTS.forEach(result -> moves(registry, cause.word(), result));
        }
        Timer frozen = histogram("fulcrum.move.frozen")
                .description("Time for which a successful move froze its program.")
                .register(registry);
        Timer duration = histogram("fulcrum.move.duration")
                .description("Time from the order to the end of a successful move.")
                .register(registry);
        Counter bytes = Counter.builder("fulcrum.move.transferred")
                .baseUnit("bytes")
                .description("Memory that successful moves have transferred.")
                .register(registry);
        engine.onMoveEnd((cause, result) -> {
            moves(registry, cause, word(result)).increment();
            if (result instanceof MoveResult.Moved(MoveCost cost, var _)) {
                frozen.record(Duration.ofNanos(Math.round(cost.frozenMillis() * 1e6)));
                duration.record(Duration.ofNanos(Math.round(cost.totalMillis() * 1e6)));
                bytes.increment((double) cost.bytes());
            }
        });
    }

    private static Counter moves(MeterRegistry registry, String cause, String result) {
        return Counter.builder("fulcrum.moves")
                .tags("cause", cause, "result", result)
                .description("Moves of this node's programs that have ended.")
                .register(registry);
    }

    private static Timer.Builder histogram(String name) {
        return Timer.builder(name)
                .serviceLevelObjectives(
                        BUCKETS_MILLIS.stream().map(Duration::ofMillis).toArray(Duration[]::new));
    }

    private static String word(MoveResult result) {
        return switch (result) {
            case MoveResult.Moved moved -> "moved";
            case MoveResult.Refused refused -> "refused";
            case MoveResult.RolledBack rolledBack -> "rolled_back";
            case MoveResult.Lost lost -> "lost";
            case MoveResult.Ended ended -> "ended";
        };
    }
}
