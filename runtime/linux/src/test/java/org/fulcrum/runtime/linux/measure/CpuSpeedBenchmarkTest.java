package org.fulcrum.runtime.linux.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures this machine's processors, and reads signs of slowdowns from files in the kernel's format. */
class CpuSpeedBenchmarkTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    private Path directory;

    private void write(String file, String text) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    @Test
    void thisMachinesProcessorIsMeasured() throws IOException {
        CpuSpeedBenchmark benchmark = CpuSpeedBenchmark.load(directory);
        CpuSpeedBenchmark.Rounds rounds = benchmark.measure(100, Double.MAX_VALUE);
        assertTrue(rounds.speed() > 0 && rounds.speed() < 100, rounds::toString);
        double bestNanos = CpuSpeedBenchmark.REFERENCE_NANOS / rounds.speed();
        assertTrue(
                rounds.spentNanos() >= 100 * bestNanos,
                "100 rounds took less time than 100 times the fastest round: " + rounds);
        assertTrue(benchmark.version() > 0);
        assertFalse(CpuInfo.identity().isBlank());
    }

    @Test
    void measurementStopsAfterTargetSpeedIsReached() throws IOException {
        CpuSpeedBenchmark benchmark = CpuSpeedBenchmark.load(directory);
        CpuSpeedBenchmark.Rounds rounds = benchmark.measure(100_000, 1e-6);
        double bestNanos = CpuSpeedBenchmark.REFERENCE_NANOS / rounds.speed();
        // A pause of a virtual machine may count as CPU time, so the limit is half the time of all rounds: about 12 s.
        assertTrue(rounds.spentNanos() < 50_000 * bestNanos, rounds::toString);
    }

    @Test
    void loadingFailsIfLibraryCannotBeWritten() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");
        assertThrows(IOException.class, () -> CpuSpeedBenchmark.load(file));
    }

    @Test
    void stolenTimeIsFractionOfWorkTime() throws IOException {
        write("stat", "cpu  100 0 0 5000 0 0 0 70 0 0\ncpu0 1 1 1\n");
        StolenTime stolen = new StolenTime(directory, 0);
        assertEquals(0, stolen.stolenFraction(SECOND));
        write("stat", "cpu  120 10 30 5000 900 10 5 95 0 0\n");
        assertEquals(0.25, stolen.stolenFraction(2 * SECOND), 1e-9);
        write("stat", "cpu  120 10 30 9000 900 10 5 96 0 0\n");
        stolen.stolenFraction(6 * SECOND);
        assertEquals(0, stolen.stolenFraction(7 * SECOND), "too little work for a valid result");
        write("stat", "cpu  1 2 3\n");
        assertEquals(0, stolen.stolenFraction(8 * SECOND));
    }

    @Test
    void stolenFractionOfThisMachineIsBetweenZeroAndOne() {
        StolenTime stolen = new StolenTime(Path.of("/proc"), System.nanoTime());
        stolen.stolenFraction(System.nanoTime());
        double fraction = stolen.stolenFraction(System.nanoTime());
        assertTrue(fraction >= 0 && fraction <= 1, "stolen fraction " + fraction);
    }

    @Test
    void throttlingIsReportedOnceAndHighestFrequenciesAreRead() throws IOException {
        write("cpu0/thermal_throttle/core_throttle_count", "3\n");
        write("cpu0/cpufreq/scaling_cur_freq", "1200000\n");
        write("cpu1/cpufreq/scaling_cur_freq", "2400000\n");
        write("cpu1/cpufreq/cpuinfo_max_freq", "3500000\n");
        write("cpufreq/x", "no processor\n");
        ThermalSigns signs = new ThermalSigns(directory);
        assertFalse(signs.throttled());
        write("cpu0/thermal_throttle/core_throttle_count", "4\n");
        assertTrue(signs.throttled());
        assertFalse(signs.throttled());
        assertEquals(2_400, signs.megahertz());
        assertEquals(3_500, signs.maxMegahertz());
    }

    @Test
    void missingFilesMeanNoThrottlingAndUnknownFrequency() throws IOException {
        Files.createDirectories(directory.resolve("cpu0"));
        for (Path processors : new Path[] {directory, directory.resolve("none")}) {
            ThermalSigns signs = new ThermalSigns(processors);
            assertFalse(signs.throttled());
            assertEquals(0, signs.megahertz());
        }
    }
}
