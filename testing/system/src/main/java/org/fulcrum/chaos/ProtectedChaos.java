package org.fulcrum.chaos;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;

/**
 * One chaos run with protected jobs. Up to three nodes fail at the same time, also while they restart the jobs of
 * others.
 */
final class ProtectedChaos {
    static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private static final int MAX_CONCURRENT_OUTAGES = 3;

    /** After this many outages, the jobs end and are checked, and new jobs begin. */
    private static final int OUTAGES_PER_SET = 40;

    /** The parts of a job read what the other part has just written. */
    private static final String COHERENT = "--entry-timeout=0 --attribute-timeout=0";

    private static final int MAX_PAUSE_MILLIS = 2_000;

    /**
     * A victim has run for a random time up to this limit. If each restart were hit at once, no job would get a new
     * checkpoint.
     */
    private static final int MAX_RUN_MILLIS = 18_000;

    private final Lab lab;
    private final ChaosOptions options;
    private final Random random;
    private final Tally tally = new Tally();
    private final Set<String> disturbed = ConcurrentHashMap.newKeySet();
    private List<ProtectedChaosJob> jobs = List.of();

    ProtectedChaos(Lab lab, ChaosOptions options) {
        this.lab = lab;
        this.options = options;
        random = new Random(options.seed());
    }

    Tally runAll() throws InterruptedException {
        System.err.println("chaos: seed " + options.seed());
        try {
            GlusterVolume volume = new GlusterVolume(lab);
            NodeOutages outages = new NodeOutages(lab, volume, hasParts() ? COHERENT : "");
            for (String node : NODES) {
                outages.prepare(node);
            }
            for (int done = 0; done < options.moves(); done += OUTAGES_PER_SET) {
                startJobs(volume);
                disturb(outages, done, Math.min(options.moves(), done + OUTAGES_PER_SET));
                finishJobs();
            }
        } catch (IOException | ExecutionException | RuntimeException | AssertionError e) {
            tally.addDivergence("whole run", String.valueOf(e.getMessage()));
        }
        return tally;
    }

    private boolean hasParts() {
        return options.subject() == ChaosOptions.Subject.PROTECTED_PARTS;
    }

    private void startJobs(GlusterVolume volume) throws IOException {
        List<ProtectedChaosJob> started = new ArrayList<>();
        for (int i = 0; i < options.programs(); i++) {
            started.add(new ProtectedChaosJob(
                    lab,
                    volume,
                    IntStream.range(i, hasParts() ? i + 2 : i + 1)
                            .mapToObj(index -> NODES.get(index % NODES.size()))
                            .toList()));
        }
        jobs = started;
    }

    private void disturb(NodeOutages outages, int from, int to) throws InterruptedException, ExecutionException {
        List<Future<?>> begun = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int number = from + 1; number <= to; number++) {
                NodeOutages.Outage outage = NodeOutages.Outage.random(random);
                String node = awaitVictim();
                disturbed.add(node);
                System.err.println("chaos: " + LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS) + " UTC, "
                        + number + " of " + options.moves() + ": " + outage.label() + " on " + node + " for "
                        + outage.time().toSeconds() + " s");
                begun.add(threads.submit(() -> {
                    try {
                        tally.countFault(outage.label() + (outages.cause(node, outage) ? " and fence" : ""));
                        return node;
                    } finally {
                        disturbed.remove(node);
                    }
                }));
                for (Future<?> earlier : begun) {
                    if (earlier.isDone()) {
                        earlier.get();
                    }
                }
            }
        }
        for (Future<?> outage : begun) {
            outage.get();
        }
    }

    /** Returns a node on which a job runs. */
    private String awaitVictim() throws InterruptedException {
        long deadline = System.nanoTime() + ChaosLab.NODE_TIMEOUT.toNanos();
        // The number of polls differs between runs, so they have random numbers of their own.
        Random polls = new Random(random.nextLong());
        int minRunMillis = polls.nextInt(MAX_RUN_MILLIS);
        while (System.nanoTime() - deadline < 0) {
            Thread.sleep(polls.nextInt(MAX_PAUSE_MILLIS));
            List<String> homes = jobs.stream()
                    .filter(job -> job.runMillis() >= minRunMillis)
                    .flatMap(job -> job.nodes().stream())
                    .filter(node -> !disturbed.contains(node))
                    .toList();
            if (!homes.isEmpty() && disturbed.size() < MAX_CONCURRENT_OUTAGES) {
                return homes.get(polls.nextInt(homes.size()));
            }
            resumeExhaustedJobs();
        }
        throw new IllegalStateException("no job runs: " + listing());
    }

    private String healthyNode() {
        return NODES.stream()
                .filter(node -> !disturbed.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private String listing() {
        return lab.fulcrum(healthyNode(), "jobs", "--json").text();
    }

    /** A job that has restarted three times from one checkpoint waits for its user. */
    private void resumeExhaustedJobs() {
        JsonElement rows = JsonParser.parseString(listing());
        for (JsonElement row : rows.isJsonArray() ? rows.getAsJsonArray() : new JsonArray()) {
            if (row.getAsJsonObject().get("detail").getAsString().contains("waits for `fulcrum resume`")) {
                String id = row.getAsJsonObject().get("id").getAsString();
                System.err.println("chaos: job " + id + " has restarted three times, resuming it");
                Lab.CommandResult unusedResult = lab.fulcrum(healthyNode(), "resume", id);
            }
        }
    }

    private void finishJobs() throws IOException {
        NODES.forEach(
                node -> new NodeRuntime(lab, node, ChaosLab.NODE_TIMEOUT).awaitConnected(NODES.toArray(String[]::new)));
        ChaosLab.await(
                "all jobs run",
                () -> {
                    resumeExhaustedJobs();
                    return jobs.stream()
                            .allMatch(job -> !job.nodes().isEmpty() || job.wasLostUnprotected(NODES.getFirst()));
                },
                () -> jobs.stream()
                        .filter(job -> job.nodes().isEmpty())
                        .map(job ->
                                lab.fulcrum(healthyNode(), "jobs", job.id()).text() + job.describeFiles(healthyNode()))
                        .toList());
        for (ProtectedChaosJob job : jobs) {
            job.finish(NODES.getFirst(), tally);
        }
    }
}
