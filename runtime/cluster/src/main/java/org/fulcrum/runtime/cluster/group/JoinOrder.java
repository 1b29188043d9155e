package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Gatherers;
import org.fulcrum.runtime.cluster.message.Seed;

/**
 * Makes members that start at the same time join one after another. If each member founded its own group, merging these
 * groups would take seconds. Therefore the first seed starts at once, and the others wait up to 4 s until a seed
 * listens.
 */
final class JoinOrder {
    /** Max time to wait for a seed before this member founds its own group, in milliseconds. */
    static final long SEED_WAIT_MILLIS = 4_000;

    /**
     * Max time to wait until this member's port is free, in milliseconds. A runtime that has just died may still occupy
     * the port.
     */
    static final long PORT_WAIT_MILLIS = 5_000;

    private static final int CONNECT_MILLIS = 300;
    private static final int POLL_MILLIS = 100;
    private static final int MAX_DELAY_MILLIS = 150;

    private JoinOrder() {}

    /** Waits until this member may join the group. Returns whether a seed listens, so that there is a group to join. */
    static boolean await(GroupSettings settings) throws InterruptedException {
        awaitPort(settings);
        List<Seed> others =
                settings.seeds().stream().filter(s -> !isSelf(s, settings)).toList();
        boolean first = settings.seeds().isEmpty() || isSelf(settings.seeds().getFirst(), settings);
        boolean listens = anyListens(others);
        if (first || others.isEmpty()) {
            return listens;
        }
        long deadline = System.nanoTime() + SEED_WAIT_MILLIS * 1_000_000;
        while (!listens && System.nanoTime() < deadline) {
            Thread.sleep(POLL_MILLIS);
            listens = anyListens(others);
        }
        Thread.sleep(ThreadLocalRandom.current().nextInt(MAX_DELAY_MILLIS));
        return listens;
    }

    /**
     * Waits until this member's port is free. If the port is still in use after {@link #PORT_WAIT_MILLIS}, JGroups
     * reports the error later.
     */
    private static void awaitPort(GroupSettings settings) throws InterruptedException {
        long deadline = System.nanoTime() + PORT_WAIT_MILLIS * 1_000_000;
        while (settings.port() != 0 && isPortInUse(settings) && System.nanoTime() < deadline) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static boolean isPortInUse(GroupSettings settings) {
        try (ServerSocket own = new ServerSocket()) {
            own.setReuseAddress(true); // as JGroups does: old connections in TIME_WAIT do not matter
            own.bind(new InetSocketAddress(settings.bindAddress(), settings.port()));
            return false;
        } catch (BindException taken) {
            return true;
        } catch (IOException other) {
            return false;
        }
    }

    /** Returns whether at least one seed accepts connections. */
    static boolean anyListens(List<Seed> seeds) {
        return seeds.stream().anyMatch(JoinOrder::listens);
    }

    /** Returns the seeds that accept connections. Tries all of them at the same time. */
    static List<Seed> listening(List<Seed> seeds) {
        return seeds.stream()
                .gather(Gatherers.mapConcurrent(
                        Math.max(1, seeds.size()), seed -> Optional.of(seed).filter(JoinOrder::listens)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static boolean listens(Seed seed) {
        return PortProbe.obstacle(seed, Duration.ofMillis(CONNECT_MILLIS)).isEmpty();
    }

    private static boolean isSelf(Seed seed, GroupSettings settings) {
        if (seed.port() != settings.port()) {
            return false;
        }
        try {
            return InetAddress.getByName(seed.host()).equals(InetAddress.getByName(settings.bindAddress()));
        } catch (IOException unknownHost) {
            return false;
        }
    }
}
