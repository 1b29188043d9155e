package org.fulcrum.runtime.core.residency;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.fulcrum.runtime.core.residency.World.Step;
import org.jspecify.annotations.Nullable;

/** Creates random schedules of steps for the model, repeats them, and shortens those that end with a violation. */
final class Schedules {
    private static final int MAX_STEPS = 240;
    private static final int TRIES_PER_STEP = 3;
    private static final Step[] STEPS = Step.values();
    private static final List<Step> FAULTS = List.of(
            Step.PROCESS_IS_KILLED,
            Step.HOME_DIES,
            Step.HOST_DIES,
            Step.WIRE_BREAKS,
            Step.MOVE_TIMES_OUT,
            Step.HOST_ORDER_FAILS,
            Step.BODY_TIMES_OUT,
            Step.DEPUTY_TIMES_OUT,
            Step.PROGRAM_EXITS,
            Step.WIRE_SLOWS_DOWN);

    /** A step and the number that selects one of its possibilities. */
    private record ScheduledStep(Step step, int choice) {}

    private final World world;
    private final Step[] steps = new Step[MAX_STEPS * TRIES_PER_STEP];
    private final int[] choices = new int[MAX_STEPS * TRIES_PER_STEP];
    private final Step[] weightedSteps = new Step[Step.TOTAL_WEIGHT];
    private int weightSum;
    private int length;
    private long stepsTaken;

    Schedules(EnumSet<Rule> rules) {
        world = new World(rules);
    }

    /** Returns the number of steps that happened in all schedules so far. */
    long stepsTaken() {
        return stepsTaken;
    }

    /** Returns the number of moves committed in all schedules so far. */
    long commits() {
        return world.home.commits;
    }

    /** Runs the schedule of a seed. Returns the violation, or null if there is none. */
    @Nullable
    String run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        world.reset();
        length = 0;
        chooseFaults(random.nextInt());
        int tries = TRIES_PER_STEP * (20 + random.nextInt(MAX_STEPS - 20));
        world.run(() -> {
            if (length == tries) {
                return false;
            }
            long drawn = random.nextLong();
            Step step = weightedSteps[(int) ((drawn >>> 32) * weightSum >>> 32)];
            int choice = (int) drawn & 0xfff;
            steps[length] = step; // an impossible step is also stored, because it counts as waiting
            choices[length++] = choice;
            stepsTaken += world.step(step, choice) ? 1 : 0;
            return true;
        });
        return world.violation();
    }

    /**
     * Includes each kind of fault in the schedule or omits it, so that each kind also occurs alone. Each bit of
     * {@code faultBits} decides about one kind.
     */
    private void chooseFaults(int faultBits) {
        weightSum = 0;
        for (Step step : STEPS) {
            int fault = FAULTS.indexOf(step);
            if (fault < 0 || (faultBits >>> fault & 1) == 1) {
                Arrays.fill(weightedSteps, weightSum, weightSum + step.weight, step);
                weightSum += step.weight;
            }
        }
    }

    private @Nullable String replay(List<ScheduledStep> schedule) {
        world.reset();
        Iterator<ScheduledStep> remaining = schedule.iterator();
        world.run(() -> {
            if (!remaining.hasNext()) {
                return false;
            }
            ScheduledStep next = remaining.next();
            world.step(next.step(), next.choice());
            return true;
        });
        return world.violation();
    }

    /** Returns a description of the latest schedule without the steps that the violation does not need. */
    String shortest() {
        List<ScheduledStep> best = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            best.add(new ScheduledStep(steps[i], choices[i]));
        }
        for (int partLength = best.size() / 2; partLength > 0; partLength /= 2) {
            for (int from = 0; from + partLength <= best.size(); ) {
                List<ScheduledStep> without = new ArrayList<>(best);
                without.subList(from, from + partLength).clear();
                if (replay(without) == null) {
                    from += partLength;
                } else {
                    best = without;
                }
            }
        }
        StringBuilder text = new StringBuilder();
        text.append(replay(best)).append(", after ").append(best.size()).append(" steps:");
        best.forEach(t ->
                text.append(' ').append(t.step()).append('(').append(t.choice()).append(')'));
        return text.append(", then all pending events").toString();
    }
}
