package org.fulcrum.views.policy;

import java.util.List;
import java.util.Map;
import org.fulcrum.views.kit.data.NodeOutlook;

/**
 * A setting of {@code fulcrum policy} that the user types.
 *
 * @param defaults the value unless somebody has set it: one for all levels of aggressiveness, or one per level
 */
public record PolicyParameter(String name, String meaning, List<String> defaults) {
    /** All settings of load balancing but automation and aggressiveness. */
    public static final List<PolicyParameter> ALL = List.of(
            of("jobMoves", "jobs that may migrate as a whole: none, best (those of --home best) or all", "best"),
            of(
                    "memoryThreshold",
                    "part of the memory above which a node sends programs away",
                    Double.toString(NodeOutlook.DEFAULT_THRESHOLD)),
            of("memoryStall", "part of the time that a node may wait for memory before it does so", "0.1"),
            of("room", "max part of a target's memory that is in use afterwards", "0.85"),
            of("pauseMillis", "wanted pause of a migration", "300"),
            of("megabytesPerSecond", "max rate of all migrations from one node; 0 for no limit", "0"),
            of("freshMillis", "max age of the loads on which a node decides", "10000"),
            of("hysteresis", "factor by which the target must be better", "3.0", "2.0", "1.2", "1.1", "1.0"),
            of("margin", "assumed error of the reported loads", "0.25", "0.15", "0.1", "0.1", "0.02"),
            of(
                    "payback",
                    "factor by which the gain must exceed the time of the migration",
                    "8.0",
                    "4.0",
                    "2.0",
                    "1.0",
                    "1.0"),
            of("residencyMillis", "min stay of a program on a node", "60000", "20000", "3000", "2000", "1000"),
            of("movesInFlight", "max number of simultaneous migrations from one node", "1", "2", "4", "6", "8"));

    private static PolicyParameter of(String name, String meaning, String... defaults) {
        return new PolicyParameter(name, meaning, List.of(defaults));
    }

    /** Returns the value that applies under a policy. */
    public String valueIn(Map<String, String> settings, int aggressiveness) {
        String usual = defaults.get(Math.clamp(aggressiveness - 1L, 0, defaults.size() - 1));
        // A lower threshold also lowers the room.
        boolean followsThreshold = name.equals("room")
                && Double.parseDouble(settings.getOrDefault("memoryThreshold", "1"))
                        < Double.parseDouble(settings.getOrDefault(name, usual));
        return settings.getOrDefault(followsThreshold ? "memoryThreshold" : name, usual);
    }
}
