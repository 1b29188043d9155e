package org.fulcrum.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.runtime.move.job.JobFaultPoint;

/** One chaos run with whole jobs. With faults, each machine of a move loses its power at each fault point. */
final class JobChaos {
    private static final String NAME = "counting job";
    private static final int FIRST_UID = 61_000;
    private static final Set<JobFaultPoint> AT_NEW_HOME =
            Set.of(JobFaultPoint.JOB_FILES_CREATED, JobFaultPoint.JOB_PREPARED, JobFaultPoint.JOB_RUNNING);

    private final Lab lab;
    private final ChaosOptions options;
    private final Random random;
    private final Tally tally = new Tally();
    private final List<CountingJob> jobs = new ArrayList<>();
    private int started;

    private record PowerCut(JobFaultPoint point, boolean hitsNewHome) {
        /** Returns whether the job belongs to the new home afterwards. */
        boolean completesMove() {
            return point.compareTo(hitsNewHome ? JobFaultPoint.JOB_RUNNING : JobFaultPoint.JOB_HANDED_OVER) >= 0;
        }
    }

    JobChaos(Lab lab, ChaosOptions options) {
        this.lab = lab;
        this.options = options;
        random = new Random(options.seed());
    }

    Tally runAll() {
        System.err.println("chaos: seed " + options.seed());
        List<PowerCut> cuts = Stream.of(JobFaultPoint.values())
                .filter(_ -> options.faults())
                .flatMap(point -> Stream.of(new PowerCut(point, false), new PowerCut(point, true)))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(cuts, random);
        try {
            for (int i = 0; i < cuts.size(); i++) {
                moveUntil(options.moves() * (i + 1) / (cuts.size() + 1));
                cause(cuts.get(i));
                System.err.println("chaos: " + tally.progress(options.moves()));
            }
            moveUntil(options.moves());
            jobs.forEach(job -> job.finish()
                    .ifPresentOrElse(wrong -> tally.addDivergence(NAME, wrong), () -> tally.countCorrectRun(NAME)));
        } catch (IOException | RuntimeException e) {
            tally.addDivergence(NAME, String.valueOf(e.getMessage()));
        }
        return tally;
    }

    private String otherThan(String... nodes) {
        List<String> others = Chaos.NODES.stream()
                .filter(node -> !List.of(nodes).contains(node))
                .toList();
        return others.get(random.nextInt(others.size()));
    }

    private static <T> CompletableFuture<T> start(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
    }

    /** Moves all jobs at the same time, again and again. */
    private void moveUntil(int moves) {
        while (jobs.size() < options.programs()) {
            jobs.add(new CountingJob(lab, otherThan(), FIRST_UID + started++));
        }
        while (tally.moves() < moves) {
            jobs.stream()
                    .map(job -> {
                        String target = otherThan(job.home());
                        return start(() -> move(job, target));
                    })
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private boolean move(CountingJob job, String target) {
        Optional<String> failure = job.move(target);
        failure.ifPresentOrElse(cause -> tally.addFailedMoves(NAME, List.of(cause)), () -> tally.countMove(NAME));
        job.awaitProgress();
        return failure.isEmpty();
    }

    private void cause(PowerCut cut) throws IOException {
        CountingJob job = jobs.remove(random.nextInt(jobs.size()));
        String from = job.home();
        String to = otherThan(from);
        String third = otherThan(from, to);
        String victim = cut.hitsNewHome() ? to : from;
        String waiting = AT_NEW_HOME.contains(cut.point()) ? to : from;
        System.err.println(
                "chaos: " + victim + " loses its power at " + cut.point() + " of a move from " + from + " to " + to);
        jobs.stream()
                .filter(other -> other.home().equals(victim))
                .forEach(other -> ChaosLab.await("a job leaves " + victim, () -> move(other, third), other::home));
        NodeRuntime runtime = new NodeRuntime(lab, waiting, ChaosLab.NODE_TIMEOUT);
        runtime.setFaultPoint(cut.point().name(), "hold");
        CompletableFuture<Optional<String>> order = start(() -> job.move(to));
        Path held = runtime.heldFile();
        ChaosLab.await("the move reaches " + cut.point(), () -> Files.exists(held), order::toString);
        lab.off(victim);
        if (!victim.equals(waiting)) {
            Files.delete(held);
        }
        lab.on(victim);
        new NodeRuntime(lab, victim, ChaosLab.NODE_TIMEOUT).awaitConnected(third, cut.hitsNewHome() ? from : to);
        order.join();
        tally.countFault("power cut");
        String home = cut.completesMove() ? to : from;
        job.await(home.equals(victim) ? "lost" : "running", home);
        if (home.equals(victim)) {
            job.wrongOutput()
                    .ifPresentOrElse(wrong -> tally.addDivergence(NAME, wrong), () -> tally.countLostWithHost(NAME));
        } else {
            job.awaitProgress();
            jobs.add(job);
        }
    }
}
