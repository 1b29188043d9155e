package org.fulcrum.runtime.member.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.linux.measure.CpuSpeedBenchmark;
import org.junit.jupiter.api.Test;

/** When a measured speed is accepted. The test sets the speed of the work and adds up the time that it takes. */
class SpeedWatchTest {
    private static final long PERIOD_NANOS = CpuSpeedMonitor.CHECK_INTERVAL_MILLIS * 1_000_000;

    private double processorSpeed = 1;
    private double speedAfterLongWork;
    private double speedOfShortWork;
    private long spentNanos;
    private final SpeedWatch watch = new SpeedWatch(this::work, 1);

    private CpuSpeedBenchmark.Rounds work(int rounds, double enough) {
        double speed = rounds > SpeedWatch.SHORT_ROUNDS
                ? Math.max(processorSpeed, speedAfterLongWork)
                : Math.max(processorSpeed, speedOfShortWork);
        long spent = (long) ((speed >= enough ? 1 : rounds) * CpuSpeedBenchmark.REFERENCE_NANOS / speed);
        spentNanos += spent;
        return new CpuSpeedBenchmark.Rounds(speed, spent);
    }

    private double measure(int count) {
        for (int i = 0; i < count; i++) {
            watch.update(PERIOD_NANOS, false);
        }
        return watch.currentSpeed();
    }

    /** This is the case of the overheating node in the paper. */
    @Test
    void lowerSpeedNeedsThreeMeasurementsAndHigherSpeedOnlyOne() {
        assertEquals(1, measure(5));
        processorSpeed = 0.5;
        assertEquals(1, measure(SpeedWatch.MIN_LOWER_RESULTS - 1));
        assertEquals(0.5, measure(1));
        processorSpeed = 0.98;
        assertEquals(0.98, measure(1));
        assertEquals(1, watch.maxSpeed());
    }

    @Test
    void shortSlowdownsDoNotChangeTheSpeed() {
        for (int i = 0; i < 10; i++) {
            processorSpeed = 0.6;
            measure(SpeedWatch.MIN_LOWER_RESULTS - 1);
            processorSpeed = 0.99;
            assertEquals(1, measure(1));
        }
    }

    @Test
    void newMaxSpeedIsAcceptedAtOnce() {
        processorSpeed = 1.1;
        assertEquals(1.1, measure(1));
        assertEquals(1.1, watch.maxSpeed());
    }

    /** The clock of a virtual machine stood still during one short measurement. */
    @Test
    void muchHigherSpeedNeedsConfirmationByLongMeasurement() {
        speedOfShortWork = 15.71;
        assertEquals(1, measure(1));
        speedOfShortWork = 0;
        processorSpeed = 1.5;
        assertEquals(1.5, measure(1));
    }

    @Test
    void lowerSpeedIsAcceptedAtOnceIfKernelReportsOverheating() {
        processorSpeed = 0.5;
        watch.update(PERIOD_NANOS, true);
        assertEquals(0.5, watch.currentSpeed());
    }

    /**
     * An idle processor runs slowly until it has worked for a moment. This low speed is not accepted. The long
     * measurements that show the real speed may use only a small part of the processor time.
     */
    @Test
    void lowFrequencyOfIdleProcessorIsIgnoredAtLimitedCost() {
        processorSpeed = 0.3;
        speedAfterLongWork = 1;
        int measurements = (int) (3_600_000 / CpuSpeedMonitor.CHECK_INTERVAL_MILLIS);
        assertEquals(1, measure(measurements));
        double shortNanos = SpeedWatch.SHORT_ROUNDS * CpuSpeedBenchmark.REFERENCE_NANOS / processorSpeed;
        double longNanos = spentNanos - measurements * shortNanos;
        double allowed = SpeedWatch.MAX_SAVED_NANOS + measurements * (double) PERIOD_NANOS * SpeedWatch.LONG_TIME_SHARE;
        assertTrue(longNanos <= allowed, longNanos + " ns of long measurements, max is " + allowed);
        assertTrue(longNanos > 0, "at least one long measurement was made");
    }

    @Test
    void highestOfThreeLowerSpeedsIsAccepted() {
        processorSpeed = 0.3;
        measure(1);
        processorSpeed = 0.7;
        measure(1);
        processorSpeed = 0.4;
        assertEquals(0.7, measure(1));
    }
}
