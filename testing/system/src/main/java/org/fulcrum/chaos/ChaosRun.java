package org.fulcrum.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.MoveStorm;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;

/** One chaos run: starts programs, moves them, and compares their results. */
final class ChaosRun {
    private static final Pattern LOSS = Pattern.compile(" is lost; it was on (\\w+):");

    private static final Duration MAX_PAUSE = Duration.ofMillis(250);
    private static final long PROGRESS_MILLIS = 10_000;

    private final ChaosLab chaosLab;
    private final ChaosOptions options;
    private final Tally tally = new Tally();
    private final ReentrantReadWriteLock startLock = new ReentrantReadWriteLock();

    ChaosRun(ChaosLab chaosLab, ChaosOptions options) {
        this.chaosLab = chaosLab;
        this.options = options;
    }

    /** Runs until all programs have ended. Returns the results. */
    Tally runAll() throws InterruptedException {
        System.err.println("chaos: seed " + options.seed());
        List<LabNode> homes = chaosLab.homes();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < options.programs(); i++) {
            Random random = new Random(options.seed() + i);
            threads.add(Thread.ofPlatform().start(() -> runPrograms(homes, random)));
        }
        Faults faults = Faults.startIfWanted(chaosLab.lab(), options, tally, startLock.writeLock());
        try {
            printProgress(threads);
        } finally {
            faults.close();
        }
        return tally;
    }

    private void printProgress(List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            while (!thread.join(Duration.ofMillis(PROGRESS_MILLIS))) {
                System.err.println("chaos: " + tally.progress(options.moves()));
            }
        }
    }

    private boolean needsMoreMoves() {
        return tally.moves() < options.moves();
    }

    private void runPrograms(List<LabNode> homes, Random random) {
        List<Programs.Program> programs = chaosLab.programs();
        while (needsMoreMoves()) {
            Programs.Program program = programs.get(random.nextInt(programs.size()));
            LabNode home = homes.get(random.nextInt(homes.size()));
            try {
                run(home, program, random.nextLong());
            } catch (RuntimeException | AssertionError e) {
                tally.addDivergence(program.name(), String.valueOf(e.getMessage()));
            }
        }
    }

    private void run(LabNode home, Programs.Program program, long seed) {
        String name = program.name();
        Map<String, Integer> killsBefore = tally.kills();
        ProgramRun run;
        int pid;
        startLock.readLock().lock(); // a dead runtime cannot manage new programs
        try {
            run = chaosLab.startRun(home, program);
            pid = run.pid(ChaosLab.NODE_TIMEOUT);
            run.allowEnd();
        } finally {
            startLock.readLock().unlock();
        }
        MoveStorm storm = new MoveStorm(home, pid, seed, MAX_PAUSE, () -> tally.countMove(name));
        storm.varyMoves();
        storm.run(this::needsMoreMoves);
        tally.countCancellations(storm.cancelledMoves());
        if (options.vm()) {
            // On the emulated processor, a program with many calls would not end in time.
            home.migrate(pid, home.name());
        }
        ProgramRun.Outcome end = run.finish(ChaosLab.END_TIMEOUT);
        tally.addFailedMoves(name, storm.failedMoves());
        Optional<String> difference = end.differenceFrom(chaosLab.expected(name));
        if (difference.isEmpty()) {
            tally.countCorrectRun(name);
        } else if (wasLostWithItsHost(home, pid, killsBefore)) {
            tally.countLostWithHost(name);
        } else if (wasLostInCall(home, pid, killsBefore)) {
            tally.countLostInCall(name);
        } else {
            tally.addDivergence(
                    name,
                    difference.get() + "; home " + home.name() + ", " + storm.successfulMoves()
                            + chaosLab.logOf(home, pid));
        }
    }

    /** Returns true if the program was lost and the runtime of its host was killed. This loss is expected. */
    private boolean wasLostWithItsHost(LabNode home, int pid, Map<String, Integer> killsBefore) {
        return hostOfLost(home, pid)
                .filter(host -> wasKilledSince(host, killsBefore))
                .isPresent();
    }

    /**
     * Returns true if the program was lost because its home runtime was killed during a read or write on a pipe or
     * socket. Nobody can know then whether the call was executed (see docs/engineers/system-calls.md). This loss is
     * expected, and the home node logs it.
     */
    private boolean wasLostInCall(LabNode home, int pid, Map<String, Integer> killsBefore) {
        return hostOfLost(home, pid).isPresent()
                && wasKilledSince(home.name(), killsBefore)
                && NodeRuntime.reportsLossInCall(chaosLab.lab(), home.name(), pid);
    }

    /** Reads the log, because a home node forgets its lost programs if its runtime is killed. */
    private Optional<String> hostOfLost(LabNode home, int pid) {
        return LOSS.matcher(chaosLab.logOf(home, pid))
                .results()
                .map(loss -> loss.group(1))
                .findFirst();
    }

    private boolean wasKilledSince(String node, Map<String, Integer> killsBefore) {
        return !Objects.equals(tally.kills().get(node), killsBefore.get(node));
    }
}
