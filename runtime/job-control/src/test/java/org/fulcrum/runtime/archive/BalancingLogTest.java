package org.fulcrum.runtime.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BalancingLogTest {
    private final long now = System.currentTimeMillis();

    @TempDir
    private Path directory;

    private BalancingDecision decision(int number) {
        return new BalancingDecision(
                "d" + number,
                Instant.ofEpochMilli(now + number),
                "load",
                5,
                "sh secret",
                "n1:7",
                "n1",
                "n2",
                "why",
                new PromisedGain(2, 0, List.of(), List.of()),
                Optional.empty());
    }

    private static void deliver(BalancingLog from, long millis, BalancingLog... receivers) {
        for (Optional<String> news = from.takeNews(true, millis);
                news.isPresent();
                news = from.takeNews(true, millis)) {
            for (BalancingLog receiver : receivers) {
                receiver.receive(news.get(), millis);
            }
        }
    }

    @Test
    void archivistAddsUpAllNodesAndKeepsAWeekAcrossARestart() {
        BalancingLog node = new BalancingLog(directory.resolve("n9"));
        BalancingLog archivist = new BalancingLog(directory);
        for (int days : List.of(8, 3, 0, 0)) {
            long millis = now - Duration.ofDays(days).toMillis();
            node.add(Gain.PAUSES, 2);
            deliver(node, millis, node, archivist);
            archivist.save(true, millis);
        }
        archivist.add(Gain.PAUSES, 1);
        deliver(archivist, now, archivist);
        archivist.save(true, now);

        BalancingLog restarted = new BalancingLog(directory);
        restarted.load();
        BalancingHistory joined = restarted.history(now).join(node.history(now));

        assertEquals(7, joined.total(Gain.PAUSES));
        assertEquals(
                5,
                joined.since(Instant.ofEpochMilli(now).minus(Duration.ofDays(1)))
                        .total(Gain.PAUSES));
        assertEquals(8, node.sinceStart(Gain.PAUSES));
    }

    @Test
    void latestDecisionsAreKeptWithTheirOutcomes() {
        BalancingLog log = new BalancingLog(directory);
        IntStream.range(0, 150).forEach(number -> log.store(decision(number)));
        BalancingDecision measured =
                decision(149).with("sh secret", Optional.of(new BalancingDecision.Outcome(1.5, List.of())));
        log.store(measured);
        deliver(log, now, log);

        BalancingLog restarted = new BalancingLog(directory);
        restarted.load();

        assertEquals(log.history(now), restarted.history(now));
        assertEquals(
                List.of(measured, decision(50)),
                List.of(
                        log.history(now).decisions().getFirst(),
                        log.history(now).decisions().getLast()));
    }

    @Test
    void filesOfVersionOneAreReadAndDamagedLinesAreSkipped() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("gains")).resolve("1"), """
            fulcrum-gains 1
            {"decisions":[],"hours":[{"start":"1970-01-01T01:00:00Z","amounts":{"pauses":1.5,"later":2}}]}
            {"hours":[{}]}
            """);
        Files.writeString(Files.createDirectory(directory.resolve("decisions")).resolve("1"), """
            fulcrum-decisions 1
            {"decisions":[{"id":"a","time":"1970-01-01T01:00:00Z","cause":"load","uid":5,"command":"sh","subject":"n1:7",\
            "from":"n1","to":"n2","reason":"why","promise":{"speedup":2,"speed":0.5,"details":[],\
            "loads":[{"node":"n1","demand":2,"memoryUse":0.5}]},"outcome":[{"speedup":1.5,"loads":[]}]}],"hours":[]}
            """);
        BalancingLog log = new BalancingLog(directory);
        log.load();

        assertEquals(1.5, log.history(0).total(Gain.PAUSES));
        assertEquals(
                "Promised 2.00 times the speed; measured 1.50.",
                log.history(0).decisions().getFirst().describeGain());
    }

    @Test
    void otherUsersSeeNoArguments() {
        BalancingHistory all = new BalancingHistory(List.of(decision(1)), List.of());
        Caller bob = new Caller("bob", Role.OWNER, "n1", 6);

        assertFalse(BalancingLog.visiblePart(all, new Visibility(bob, true))
                .decisions()
                .getFirst()
                .command()
                .contains("secret"));
        assertEquals(
                List.of(),
                BalancingLog.visiblePart(all, new Visibility(bob, false)).decisions());
    }
}
