package org.fulcrum.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.OutsideServer;

/** One chaos run with whole jobs. With faults, each machine of a move loses its power at each fault point. */
final class JobChaos {

    /** One of this many moves goes through the checkpoint directory. */
    private static final int MOVES_PER_HIBERNATION = 3;

    private final Lab lab;
    private final ChaosOptions options;
    private final Random random;
    private final Tally tally = new Tally();
    private final Rounds rounds;
    private final List<ChaosJob> jobs = new ArrayList<>();

    /** The kinds that start next. The kind of an ended job goes to the end. */
    private final Queue<JobKind> nextKinds = new ArrayDeque<>();

    private String setup = "";

    JobChaos(Lab lab, ChaosOptions options) {
        this.lab = lab;
        this.options = options;
        random = new Random(options.seed());
        rounds = new Rounds(options, random, tally);
    }

    Tally runAll() {
        System.err.println("chaos: seed " + options.seed());
        List<PowerCut> cuts = new ArrayList<>(options.faults() ? PowerCut.all() : List.of());
        Collections.shuffle(cuts, random);
        try (OutsideServer server = OutsideServer.start(lab)) {
            setup = Apptainer.SETUP + server.setup() + "export FULCRUM_RESET=$PORT; ";
            for (int i = 0; i < cuts.size(); i++) {
                moveUntil(options.moves() * (i + 1) / (cuts.size() + 1));
                cause(cuts.get(i));
            }
            moveUntil(options.moves());
            List.copyOf(jobs).forEach(this::finish);
        } catch (IOException | RuntimeException | AssertionError e) {
            tally.addDivergence("whole run", String.valueOf(e.getMessage()));
        }
        return tally;
    }

    /** Replaces the jobs that have ended. The tasks of the array share their first home, and so its /tmp. */
    private void startJobs() throws IOException {
        while (jobs.size() < options.programs()) {
            if (nextKinds.isEmpty()) {
                nextKinds.addAll(JobKind.mix());
            }
            JobKind kind = nextKinds.remove();
            if (kind == JobKind.CONTAINER) {
                if (!Apptainer.isAvailable()) {
                    System.err.println("chaos: containers are left out, because they require micromamba and FUSE");
                    continue;
                }
                Apptainer.installIn(lab);
            }
            jobs.add(new ChaosJob(
                    lab, kind, kind == JobKind.ARRAY ? Chaos.NODES.getFirst() : rounds.nodeOtherThan(), setup));
        }
    }

    /** Moves all jobs at the same time, again and again. Some jobs end between these rounds. */
    private void moveUntil(int moves) throws IOException {

        while (tally.moves() < moves) {
            startJobs();

            jobs.stream()
                    .map(job -> {
                        String target = rounds.nodeOtherThan(job.home());
                        boolean hibernates = random.nextInt(MOVES_PER_HIBERNATION) == 0;
                        return Rounds.start(() -> move(job, target, hibernates));
                    })
                    .toList()
                    .forEach(CompletableFuture::join);
            for (ChaosJob job : List.copyOf(jobs)) {
                if (rounds.mustEnd(job)) {
                    finish(job);
                }
            }
            rounds.endRound();
        }
    }

    private void finish(ChaosJob job) {
        job.finish(tally);
        jobs.remove(job);
        nextKinds.add(job.kind());
    }

    private boolean move(ChaosJob job, String target, boolean hibernates) {
        Optional<String> failure = hibernates ? job.hibernate() : job.move(target);
        if (hibernates && failure.isEmpty()) {
            resume(job, target);
            tally.countHibernation();
        }
        String name = job.kind().label();
        failure.ifPresentOrElse(cause -> tally.addFailedMoves(name, List.of(cause)), () -> tally.countMove(name));
        job.awaitProgress();
        return failure.isEmpty();
    }

    private void resume(ChaosJob job, String target) {
        ChaosLab.await(
                "a stored job resumes",
                () -> {
                    Optional<String> failure = job.resume(target);
                    tally.addFailedMoves(job.kind().label(), failure.stream().toList());
                    return failure.isEmpty();
                },
                () -> job.resume(target));
    }

    private void cause(PowerCut cut) throws IOException {
        startJobs();
        ChaosJob job = jobs.remove(random.nextInt(jobs.size()));
        String from = job.home();
        String to = rounds.nodeOtherThan(from);
        String third = rounds.nodeOtherThan(from, to);
        String victim = cut.hitsNewHome() ? to : from;
        String waiting = cut.isAtNewHome() ? to : from;
        System.err.println("chaos: " + victim + " loses its power at " + cut.point() + " of a " + cut.way() + " from "
                + from + " to " + to);
        jobs.stream()
                .filter(other -> other.home().equals(victim))
                .forEach(other ->
                        ChaosLab.await("a job leaves " + victim, () -> move(other, third, false), other::home));
        if (cut.way() == PowerCut.Way.RESUME) {
            ChaosLab.await("a job hibernates", () -> job.hibernate().isEmpty(), job::home);
        }
        NodeRuntime runtime = new NodeRuntime(lab, waiting, ChaosLab.NODE_TIMEOUT);
        runtime.setFaultPoint(cut.point().name(), "hold");
        CompletableFuture<Optional<String>> order = Rounds.start(() -> switch (cut.way()) {
            case MOVE -> job.move(to);
            case HIBERNATION -> job.hibernate();
            case RESUME -> job.resume(to);
        });
        Path held = runtime.heldFile();
        ChaosLab.await("the move reaches " + cut.point(), () -> Files.exists(held), order::toString);
        lab.off(victim);
        job.notePowerCut(victim);
        jobs.forEach(other -> other.notePowerCut(victim));
        if (!victim.equals(waiting)) {
            Files.delete(held);
        }
        lab.on(victim);
        new NodeRuntime(lab, victim, ChaosLab.NODE_TIMEOUT).awaitConnected(third, cut.hitsNewHome() ? from : to);
        order.join();
        tally.countFault("power cut");
        if (cut.leavesJobStored()) {
            job.awaitStored(third);
            resume(job, third);
        }
        String home = cut.leavesJobStored() ? third : cut.completesMove() ? to : from;
        job.await(home.equals(victim) ? "lost" : "running", home);
        if (home.equals(victim)) {
            String name = job.kind().label();
            job.wrongOutput()
                    .ifPresentOrElse(wrong -> tally.addDivergence(name, wrong), () -> tally.countLostWithHost(name));
            nextKinds.add(job.kind());
        } else {
            job.awaitProgress();
            jobs.add(job);
        }
    }
}
