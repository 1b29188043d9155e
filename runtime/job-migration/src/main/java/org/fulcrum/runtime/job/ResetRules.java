package org.fulcrum.runtime.job;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Decides which connections to the outside one move may reset (docs/users/connections.md). Used by one thread at a
 * time.
 */
public final class ResetRules {
    /** The variable in which a job lists its own peers. */
    public static final String VARIABLE = "FULCRUM_RESET";

    private final Occasion occasion;
    private final PeerList ofSite;

    /** Each name is resolved once, so the pause rarely waits for a name server. */
    private final Map<String, List<InetAddress>> addressesByHost = new HashMap<>();

    /** Why a job is frozen. */
    public enum Occasion {
        /** The job could stay. Only listed peers are reset, and only at a quiet moment. */
        MOVE(60),
        /** The job keeps its connections, and only the image has resets. It needs a quiet moment. */
        CHECKPOINT(60),
        /** A person has allowed all resets. */
        ORDERED(60),
        /** The job would die soon. */
        EVICTION(2);

        private final int timeoutSeconds;

        Occasion(int timeoutSeconds) {
            this.timeoutSeconds = timeoutSeconds;
        }

        /** Returns how long the freeze waits for a quiet moment. */
        public Duration timeout() {
            return Duration.ofSeconds(timeoutSeconds);
        }

        /** Returns whether the job stays if no quiet moment comes. */
        public boolean needsQuiet() {
            return this == MOVE || this == CHECKPOINT;
        }
    }

    /** Takes the site's {@code network.reset}. */
    public ResetRules(Occasion occasion, PeerList ofSite) {
        this.occasion = occasion;
        this.ofSite = ofSite;
    }

    public Occasion occasion() {
        return occasion;
    }

    /**
     * Returns whether a connection may be reset. Throws {@link IllegalArgumentException} for an invalid variable.
     *
     * @param pids the processes whose variables count
     */
    public boolean allows(OutsidePeer peer, List<Integer> pids) {
        return occasion != Occasion.MOVE
                || lists(ofSite, peer)
                || pids.stream()
                        .anyMatch(pid ->
                                lists(PeerList.parse(ProcFs.environment(pid).getOrDefault(VARIABLE, "")), peer));
    }

    private boolean lists(PeerList list, OutsidePeer peer) {
        return switch (peer) {
            case OutsidePeer.Unix(String path) -> list.hasPath(path);
            case OutsidePeer.Tcp(InetAddress address, int port) ->
                list.has(address, port, host -> addressesByHost.computeIfAbsent(host, ResetRules::resolve));
        };
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
