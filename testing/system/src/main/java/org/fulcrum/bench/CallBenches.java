package org.fulcrum.bench;

import static org.fulcrum.bench.NodeBenches.HOME;
import static org.fulcrum.bench.NodeBenches.TARGET;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.bench.Alternation.Turn;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/** Measures the system calls of programs that are away, in a lab of two nodes. Not thread-safe. */
final class CallBenches {
    private static final String FILE = " /etc/hostname";
    private static final int PING_PORT = 6000;
    private static final int MANY_GUESTS = 64;
    private static final int READS_PER_ROUND = 32_000;
    private static final String IMPORT =
            "/usr/bin/python3 -u -c 'import time; print(0); input(); start = time.monotonic();"
                    + " import numpy, scipy.linalg; print(time.monotonic() - start); input()'";

    private final Lab lab;
    private final Effort effort;
    private final Turn turn;
    private final String echoAddress;

    CallBenches(Lab lab, Effort effort, Turn turn, String targetAddress) {
        this.lab = lab;
        this.effort = effort;
        this.turn = turn;
        echoAddress = targetAddress + " " + PING_PORT;
    }

    /** Compares the calls of one program on an idle machine with a TCP round trip between the same two nodes. */
    List<Measurement> alone() throws IOException, InterruptedException {
        return List.of(
                time("forwarded read of a file", "read-file" + FILE),
                time("forwarded read of a pipe", "read-pipe" + FILE),
                time("forwarded write to a pipe", "write-pipe" + FILE),
                time("forwarded poll of a pipe", "poll-pipe" + FILE),
                time("poll that finds nothing", "poll-nothing" + FILE),
                time("forwarded getppid", "getppid" + FILE),
                time("forwarded umask", "umask" + FILE),
                time("forwarded stat", "stat" + FILE),
                time("read of the next 4 KiB of a file", "read-in-order /tmp"));
    }

    private Measurement time(String name, String call) throws IOException, InterruptedException {
        double[] forwarded = new double[effort.batches()];
        double[] roundTrip = new double[effort.batches()];
        try (Probe echo = Probe.unmanaged(lab, TARGET, "echo " + echoAddress);
                Probe away = Probe.managed(lab, HOME, "call " + call)) {
            echo.line();
            away.line();
            away.move(TARGET);
            try (Probe ping = Probe.unmanaged(lab, HOME, "ping " + echoAddress)) {
                ping.line();
                // the first two pairs do not count: caches and compilers warm up
                for (int i = -2; i < forwarded.length; i++) {
                    double forwardedMicros = away.batch() / 1000;
                    double roundTripMicros = ping.batch() / 1000;
                    turn.pass();
                    if (i >= 0) {
                        forwarded[i] = forwardedMicros;
                        roundTrip[i] = roundTripMicros;
                    }
                }
            }
        }
        return Measurement.withBaseline(name, "µs", forwarded, "TCP round trip of 64 B", roundTrip);
    }

    /** Measures what calls cost the runtimes: on an idle machine, with all processors busy, and with many guests. */
    List<Measurement> loaded() throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>(cost("one guest", 1));
        List<Probe> burners = new ArrayList<>();
        try {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                burners.add(Probe.unmanaged(lab, i % 2 == 0 ? HOME : TARGET, "spin " + Long.MAX_VALUE));
            }
            rows.addAll(cost("all processors busy", 1));
            rows.add(time("all processors busy, read of a file", "read-file" + FILE));
            rows.add(time("all processors busy, stat", "stat" + FILE));
        } finally {
            burners.forEach(Probe::close);
        }
        rows.addAll(cost(MANY_GUESTS + " guests", MANY_GUESTS));
        return rows;
    }

    private List<Measurement> cost(String situation, int guestCount) throws IOException, InterruptedException {
        RuntimeUsage home = new RuntimeUsage(lab, HOME);
        RuntimeUsage host = new RuntimeUsage(lab, TARGET);
        double[] cpuMicros = new double[effort.rounds()];
        double[] perSecond = new double[effort.rounds()];
        List<Probe> guests = new ArrayList<>();
        try {
            while (guests.size() < guestCount) {
                guests.add(Probe.managed(lab, HOME, "reads" + FILE + " " + READS_PER_ROUND / guestCount));
                guests.getLast().line();
                guests.getLast().move(TARGET);
            }
            for (int i = 0; i < cpuMicros.length; i++) {
                double cpuSeconds = home.cpuSeconds() + host.cpuSeconds();
                long startNanos = System.nanoTime();
                for (Probe guest : guests) {
                    guest.startBatch();
                }
                for (Probe guest : guests) {
                    guest.line();
                }
                perSecond[i] = READS_PER_ROUND * 1e9 / (System.nanoTime() - startNanos);
                cpuMicros[i] = (home.cpuSeconds() + host.cpuSeconds() - cpuSeconds) * 1e6 / READS_PER_ROUND;
                turn.pass();
            }
        } finally {
            guests.forEach(Probe::close);
        }
        return List.of(
                Measurement.withoutBaseline(situation + ", all reads", "calls/s", new Samples(perSecond)),
                Measurement.withoutBaseline(
                        situation + ", CPU of both runtimes per read", "µs", new Samples(cpuMicros)));
    }

    /** Measures a Python program that loads its libraries after it has moved. */
    List<Measurement> imports() throws IOException, InterruptedException {
        double[] away = new double[effort.rounds()];
        double[] atHome = new double[effort.rounds()];
        for (int i = 0; i < away.length; i++) {
            try (Probe moved = Probe.ofCommand(lab, HOME, "fulcrum-run -- " + IMPORT);
                    Probe unmoved = Probe.ofCommand(lab, HOME, IMPORT)) {
                moved.line();
                unmoved.line();
                moved.move(TARGET);
                atHome[i] = unmoved.batch();
                away[i] = moved.batch();
                moved.move("home"); // fails if the import has brought the program home
            }
            turn.pass();
        }
        return List.of(Measurement.withBaseline("import numpy, scipy.linalg", "s", away, "at home", atHome));
    }
}
