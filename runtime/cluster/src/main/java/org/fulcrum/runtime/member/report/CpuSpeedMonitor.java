package org.fulcrum.runtime.member.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalDouble;
import org.fulcrum.runtime.linux.measure.CpuInfo;
import org.fulcrum.runtime.linux.measure.CpuSpeedBenchmark;
import org.fulcrum.runtime.linux.measure.StolenTime;
import org.fulcrum.runtime.linux.measure.ThermalSigns;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the speed of this node's processors on a thread of its own. The first result is stored for the next start.
 *
 * <p>Every 8 s, a short measurement checks whether the speed has changed. An overheated node, for example, may lose
 * half of its speed. Processor time that a hypervisor takes away also lowers the speed. A control group limit does not
 * change the speed, because the limit lowers the number of processors instead.
 */
public final class CpuSpeedMonitor implements AutoCloseable {
    /** Interval between two short measurements, milliseconds. One measurement takes about 1 ms of processor time. */
    private static final long STEADY_INTERVAL_MILLIS = 8_000;

    /** The same interval after a result that was too low. */
    static final long CHECK_INTERVAL_MILLIS = 2_000;

    /**
     * Number of bursts in the first measurement. A burst is a series of benchmark rounds without a pause. The fastest
     * burst counts. Other programs may use the same processor during one burst, and may have stopped after the next
     * pause.
     */
    static final int BURSTS = 5;

    static final int BURST_ROUNDS = 60;
    static final long BURST_PAUSE_MILLIS = 150;

    /** The speed is logged again after it has changed by more than this factor. */
    private static final double LOG_FACTOR = 1.2;

    /** A stored speed is measured again if the processors are slower by more than this factor. */
    private static final double MAX_SLOWDOWN = 4;

    /** The speed is stored again after it has risen by more than this factor. */
    private static final double STORE_FACTOR = 1.02;

    private static final Logger LOG = LoggerFactory.getLogger(CpuSpeedMonitor.class);

    private final Thread thread;
    private volatile double speed;

    private CpuSpeedMonitor(NodeConfig config) {
        this.thread = Thread.ofPlatform().daemon().name("speed").unstarted(() -> run(config));
    }

    /**
     * Starts the measurement, unless the configuration contains the speed. Does not wait for a result. The speed is 0
     * until it is known. This takes about 50 ms if an earlier start has stored the speed, and about 1 s otherwise.
     */
    public static CpuSpeedMonitor start(NodeConfig config) {
        CpuSpeedMonitor monitor = new CpuSpeedMonitor(config);
        if (config.speed().isPresent()) {
            monitor.speed = config.speed().getAsDouble();
        } else {
            monitor.thread.start();
        }
        return monitor;
    }

    /** Returns the current speed, 1.0 for the reference core; 0 while the speed is unknown. */
    public double speed() {
        return speed;
    }

    private void run(NodeConfig config) {
        try {
            CpuSpeedBenchmark benchmark = CpuSpeedBenchmark.load(ProgramDirectory.of(config));
            ThermalSigns thermalSigns = new ThermalSigns(Path.of("/sys/devices/system/cpu"));
            long megahertz = thermalSigns.maxMegahertz();
            String processor = CpuInfo.identity() + (megahertz > 0 ? " " + megahertz + " MHz" : "");
            SpeedFile file = new SpeedFile(config.stateDirectory(), processor, benchmark.version());
            measureRepeatedly(benchmark, thermalSigns, file);
        } catch (InterruptedException stopped) {
            LOG.debug("speed measurement stopped");
        } catch (IOException | RuntimeException | LinkageError failed) {
            LOG.warn(
                    LogEvent.NODE_SPEED,
                    "cannot measure the speed of this node's CPUs; set `speed` in its configuration",
                    failed);
        }
    }

    private void measureRepeatedly(CpuSpeedBenchmark benchmark, ThermalSigns thermalSigns, SpeedFile file)
            throws InterruptedException {
        OptionalDouble stored = credible(file.read(), benchmark);
        double loggedSpeed = stored.isPresent() ? stored.getAsDouble() : firstMeasurement(benchmark);
        if (stored.isEmpty()) {
            file.write(loggedSpeed);
        }
        LOG.info(
                LogEvent.NODE_SPEED,
                "CPU speed {}{}",
                text(loggedSpeed),
                stored.isPresent() ? ", as measured at an earlier start" : "");
        double storedSpeed = loggedSpeed;
        SpeedWatch speedWatch = new SpeedWatch(benchmark::measure, loggedSpeed);
        StolenTime stolenTime = new StolenTime(Path.of("/proc"), System.nanoTime());
        while (true) {
            speed = speedWatch.currentSpeed() * (1 - stolenTime.stolenFraction(System.nanoTime()));
            long intervalMillis = speedWatch.isInDoubt() ? CHECK_INTERVAL_MILLIS : STEADY_INTERVAL_MILLIS;
            Thread.sleep(intervalMillis);
            speedWatch.update(intervalMillis * 1_000_000, thermalSigns.throttled());
            loggedSpeed = logChange(loggedSpeed, speedWatch, thermalSigns);
            if (speedWatch.maxSpeed() > storedSpeed * STORE_FACTOR) {
                storedSpeed = speedWatch.maxSpeed();
                file.write(storedSpeed);
            }
        }
    }

    /**
     * Returns the stored speed if it can be right. Earlier versions stored speeds that were many times too high,
     * because the clock of a virtual machine was wrong.
     */
    private static OptionalDouble credible(OptionalDouble stored, CpuSpeedBenchmark benchmark) {
        if (stored.isEmpty()) {
            return stored;
        }
        double maxCredible = MAX_SLOWDOWN
                * benchmark
                        .measure(SpeedWatch.LONG_ROUNDS, stored.getAsDouble() / MAX_SLOWDOWN)
                        .speed();
        return stored.getAsDouble() <= maxCredible ? stored : OptionalDouble.empty();
    }

    private static double firstMeasurement(CpuSpeedBenchmark benchmark) throws InterruptedException {
        double best = 0;
        for (int i = 0; i < BURSTS; i++) {
            Thread.sleep(i == 0 ? 0 : BURST_PAUSE_MILLIS);
            best = Math.max(
                    best, benchmark.measure(BURST_ROUNDS, Double.MAX_VALUE).speed());
        }
        return best;
    }

    private static double logChange(double loggedSpeed, SpeedWatch speedWatch, ThermalSigns thermalSigns) {
        double currentSpeed = speedWatch.currentSpeed();
        if (currentSpeed * LOG_FACTOR < loggedSpeed) {
            LOG.warn(
                    LogEvent.NODE_SPEED,
                    "CPU speed {}, was {}: the CPUs are slowed down or shared with others{}",
                    text(currentSpeed),
                    text(loggedSpeed),
                    thermalSigns.megahertz() > 0 ? "; at most " + thermalSigns.megahertz() + " MHz at the moment" : "");
            return currentSpeed;
        }
        if (currentSpeed > loggedSpeed * LOG_FACTOR) {
            LOG.info(LogEvent.NODE_SPEED, "CPU speed {}, was {}", text(currentSpeed), text(loggedSpeed));
            return currentSpeed;
        }
        return loggedSpeed;
    }

    private static String text(double speed) {
        return String.format(Locale.ROOT, "%.2f", speed);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
