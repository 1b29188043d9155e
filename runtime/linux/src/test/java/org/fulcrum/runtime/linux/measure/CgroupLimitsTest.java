package org.fulcrum.runtime.linux.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.ProcessReading;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads limits from recorded control groups, and measures this machine and this process without privileges. */
class CgroupLimitsTest {
    private static final long GIB = 1L << 30;

    @TempDir
    private Path directory;

    private Path createGroup(String name, Map<String, String> files) throws IOException {
        Path group = Files.createDirectories(directory.resolve(name));
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(group.resolve(file.getKey()), file.getValue());
        }
        return group;
    }

    @Test
    void tightestLimitOfGroupAndItsParentsApplies() throws IOException {
        Path child = createGroup(
                "slice/service",
                Map.of(
                        "cpu.max",
                        "max 100000",
                        "memory.max",
                        "max",
                        "memory.current",
                        "1",
                        "cpu.pressure",
                        "some avg10=3.50 avg60=0.00 avg300=0.00 total=1\n"));
        Path parent = createGroup(
                "slice",
                Map.of(
                        "cpu.max", "50000 100000",
                        "memory.max", String.valueOf(GIB),
                        "memory.current", "500000000",
                        "memory.stat", "anon 1\ninactive_file 200000000\n"));
        CgroupLimits limits =
                new CgroupLimits(new CgroupDirectories(List.of(child, parent), List.of(), List.of()), directory);
        assertEquals(OptionalDouble.of(0.5), limits.cpus());
        assertEquals(Optional.of(new CgroupLimits.Memory(GIB, 300_000_000)), limits.memory(8 * GIB));
        assertEquals(3.5, limits.pressurePercent("cpu"));
        assertEquals(-1, limits.pressurePercent("io"));
    }

    @Test
    void v1FilesAreReadAndHugeNumberMeansNoLimit() throws IOException {
        Path cpu = createGroup("cpu", Map.of("cpu.cfs_quota_us", "25000\n", "cpu.cfs_period_us", "100000\n"));
        Path memory = createGroup(
                "memory", Map.of("memory.limit_in_bytes", "9223372036854771712\n", "memory.usage_in_bytes", "5\n"));
        CgroupLimits limits =
                new CgroupLimits(new CgroupDirectories(List.of(), List.of(cpu), List.of(memory)), directory);
        assertEquals(OptionalDouble.of(0.25), limits.cpus());
        assertEquals(Optional.empty(), limits.memory(8 * GIB));
    }

    @Test
    void thisMachineIsMeasured() {
        NodeReading reading = new CgroupNodeProbe(() -> 0.75).read();
        assertTrue(reading.cpuCount() > 0 && reading.cpuCount() < 10_000, reading::toString);
        assertTrue(reading.memoryTotalBytes() > reading.memoryAvailableBytes(), reading::toString);
        assertTrue(reading.memoryAvailableBytes() > 0, reading::toString);
        assertTrue(reading.load() >= 0, reading::toString);
        assertTrue(reading.demand() >= 0, reading::toString);
        assertEquals(0.75, reading.speed());
    }

    @Test
    void existingProcessIsMeasuredAndMissingProcessIsOmitted() {
        int self = (int) ProcessHandle.current().pid();
        ProcProcessProbe probe = new ProcProcessProbe();
        probe.read(Set.of(self));
        Map<Integer, ProcessReading> readings = probe.read(Set.of(self, Integer.MAX_VALUE));
        assertEquals(Set.of(self), readings.keySet());
        ProcessReading reading = Objects.requireNonNull(readings.get(self));
        assertTrue(reading.residentBytes() > 1_000_000 && reading.threads() > 1);
        assertTrue(reading.command().contains("java"), reading::command);
    }

    @Test
    void serviceReportsThePressureOfTheWholeMachine() throws IOException {
        Map<String, String> calm = Map.of("memory.pressure", "some avg10=0.00 avg60=0.00 avg300=0.00 total=0\n");
        List<Path> groups = List.of(
                createGroup("system.slice/fulcrum.service", calm), createGroup("system.slice", calm), directory);
        Path machine = createGroup("pressure", Map.of("memory", "some avg10=31.00 avg60=0.00 avg300=0.00 total=77\n"));
        CgroupLimits limits = new CgroupLimits(new CgroupDirectories(groups, List.of(), List.of()), machine);
        assertEquals(31, limits.pressurePercent("memory"));
        assertEquals(OptionalLong.of(77), limits.memoryStallMicros());
    }
}
