package org.fulcrum.runtime.linux.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.linux.proc.ThreadTimes;
import org.fulcrum.runtime.platform.ProcessReading;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Computes the demand for processors from files in the kernel's format, and from processes of this machine. */
class DemandTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000;
    private static final int BUSY_PROCESSES = 2 * Runtime.getRuntime().availableProcessors();

    @TempDir
    private Path proc;

    private final List<Process> busyProcesses = new ArrayList<>();

    @AfterEach
    void killBusyProcesses() throws InterruptedException {
        for (Process process : busyProcesses) {
            process.destroyForcibly().waitFor();
        }
    }

    private void write(String file, String text) throws IOException {
        Path path = proc.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private void writeThreadTimes(int pid, int tid, long ranMillis, long waitedMillis) throws IOException {
        write(pid + "/task/" + tid + "/schedstat", ranMillis * MILLI + " " + waitedMillis * MILLI + " 9\n");
    }

    private void writeStat(int pid, long cpuTicks, long childTicks, long startTicks) throws IOException {
        String name = pid + " (a b) R 1 1 1 0 -1 0 9 0 0 0 ";
        write(pid + "/stat", name + cpuTicks + " 0 " + childTicks + " 0 20 0 1 0 " + startTicks + " 8192 77 0\n");
    }

    private NodeDemand createNodeDemand() throws IOException {
        write("self/schedstat", "5 0 1\n");
        return new NodeDemand(proc, new RunnableThreads(proc));
    }

    @Test
    void threadTimesIncludeWaitsAndForgetEndedThreads() throws IOException {
        ThreadTimes times = new ThreadTimes();
        writeThreadTimes(7, 7, 100, 300);
        writeThreadTimes(7, 8, 50, 0);
        assertEquals(new ThreadTimes.Times(150 * MILLI, 300 * MILLI), times.sinceLast(proc.resolve("7")));
        writeThreadTimes(7, 7, 110, 330);
        Files.delete(proc.resolve("7/task/8/schedstat"));
        assertEquals(new ThreadTimes.Times(10 * MILLI, 30 * MILLI), times.sinceLast(proc.resolve("7")));
        writeThreadTimes(7, 7, 1, 2); // a new thread has the same thread id
        assertEquals(new ThreadTimes.Times(MILLI, 2 * MILLI), times.sinceLast(proc.resolve("7")));
        assertEquals(ThreadTimes.Times.NONE, times.sinceLast(proc.resolve("99")));
    }

    @Test
    void fewBusyThreadsAmongManySleepingOnesCountExactly() throws IOException {
        for (int tid = 1; tid <= 600; tid++) {
            boolean busy = tid % 250 == 0;
            writeThreadTimes(7, tid, busy ? 100 : 0, busy ? 200 : 0);
        }
        assertEquals(new ThreadTimes.Times(200 * MILLI, 400 * MILLI), new ThreadTimes().sinceLast(proc.resolve("7")));
    }

    @Test
    void timeOfMissedThreadsIncreasesDemandWithinLimit() {
        ThreadTimes.Times measured = new ThreadTimes.Times(100 * MILLI, 50 * MILLI);
        assertEquals(150 * MILLI, measured.demand(110 * MILLI));
        assertEquals(150 * MILLI, measured.demand(0));
        assertEquals(
                (150 + 50 * 1.5) * MILLI,
                measured.demand(150 * MILLI),
                "missed threads waited as much as measured threads");
        ThreadTimes.Times starved = new ThreadTimes.Times(MILLI, 499 * MILLI);
        assertEquals(
                (500 + 400 * 4.0) * MILLI,
                starved.demand(401 * MILLI),
                "the demand of missed threads is at most 4 times their running time");
        assertEquals(70 * MILLI, ThreadTimes.Times.NONE.demand(70 * MILLI));
    }

    @Test
    void rateIsMeanOfLastThreeSeconds() {
        RecentRate rate = new RecentRate(0);
        assertEquals(0.5, rate.add(100 * SECOND, 50 * SECOND), "the first rate covers the time since the start");
        assertEquals(2, rate.add(101 * SECOND, 2 * SECOND));
        assertEquals(2, rate.add(102 * SECOND, 2 * SECOND));
        assertEquals(4.0 / 3, rate.add(103 * SECOND, 0), 1e-9);
        assertEquals(2.0 / 3, rate.add(104 * SECOND, 0), 1e-9);
        assertEquals(0, rate.add(105 * SECOND, 0));
    }

    @Test
    void nodeDemandExcludesRuntimeItself() throws IOException {
        int self = (int) ProcessHandle.current().pid();
        writeStat(7, 10, 0, 1);
        writeThreadTimes(7, 7, 100, 100);
        writeStat(self, 500, 0, 1);
        writeThreadTimes(self, self, 5_000, 0);
        NodeDemand demand = createNodeDemand();
        demand.read(SECOND);
        writeStat(7, 60, 0, 1);
        writeThreadTimes(7, 7, 600, 1_600);
        writeStat(self, 600, 0, 1);
        writeThreadTimes(self, self, 6_000, 0);
        assertEquals(2, demand.read(2 * SECOND));
    }

    /** A build starts many processes that end between two readings. */
    @Test
    void timeOfShortLivedProcessIsCountedThroughItsParent() throws IOException {
        writeStat(7, 10, 0, 1);
        writeThreadTimes(7, 7, 100, 0);
        NodeDemand demand = createNodeDemand();
        demand.read(SECOND);
        writeStat(7, 10, 90, 1);
        assertEquals(0.9, demand.read(2 * SECOND), 1e-9);
        writeStat(8, 30, 0, 100);
        writeThreadTimes(8, 8, 300, 0);
        demand.read(3 * SECOND);
        Files.delete(proc.resolve("8/stat"));
        writeStat(7, 10, 120, 1); // contains the time of process 8, which is not counted again
        assertEquals(1.2 / 3, demand.read(4 * SECOND), 1e-9);
    }

    @Test
    void idleProcessAmongManyIsNoticedAfterItWakes() throws IOException {
        int processes = 600;
        for (int pid = 1; pid <= processes; pid++) {
            writeStat(pid, 5, 0, 1);
            writeThreadTimes(pid, pid, 50, 0);
        }
        NodeDemand demand = createNodeDemand();
        for (int second = 1; second <= 3; second++) {
            demand.read(second * SECOND);
        }
        writeStat(77, 105, 0, 1);
        writeThreadTimes(77, 77, 1_050, 1_000);
        double highestDemand = 0;
        for (int second = 4; second <= 5; second++) {
            highestDemand = Math.max(highestDemand, demand.read(second * SECOND));
        }
        assertEquals(2.0 / 3, highestDemand, 1e-9);
        assertEquals(0, demand.read(10 * SECOND));
    }

    /**
     * There are twice as many busy programs as processors. Each program gets only a part of a processor, but its demand
     * is a whole processor.
     */
    @Test
    void competingProgramsDemandOneProcessorEach() throws Exception {
        for (int i = 0; i < BUSY_PROCESSES; i++) {
            busyProcesses.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
        }
        Set<Integer> pids =
                busyProcesses.stream().map(p -> (int) p.pid()).collect(java.util.stream.Collectors.toUnmodifiableSet());
        ProcProcessProbe probe = new ProcProcessProbe();
        long deadline = System.nanoTime() + 60 * SECOND;
        double totalDemand = 0;
        // If this JVM pauses during a reading, the reading is too high, and only a later one is correct.
        while (!isOneProcessorEach(totalDemand) && System.nanoTime() < deadline) {
            Thread.sleep(200);
            totalDemand = probe.read(pids).values().stream()
                    .mapToDouble(ProcessReading::demand)
                    .sum();
        }
        assertTrue(
                isOneProcessorEach(totalDemand),
                "total demand of " + BUSY_PROCESSES + " busy processes: " + totalDemand);
    }

    private static boolean isOneProcessorEach(double totalDemand) {
        return totalDemand >= 0.7 * BUSY_PROCESSES && totalDemand <= 1.2 * BUSY_PROCESSES;
    }
}
