package org.fulcrum.runtime.member.socket;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.PlainText;

/** The releases of the members that a node sees. Members with an unknown release are left out. */
public final class ClusterReleases {
    private static final int MAX_NAMES_PER_RELEASE = 8;

    private final SortedMap<NodeRelease, List<String>> namesByRelease =
            new TreeMap<>(Comparator.comparingInt(NodeRelease::major)
                    .thenComparingInt(NodeRelease::minor)
                    .thenComparingInt(NodeRelease::maxProtocol)
                    .thenComparingInt(NodeRelease::minProtocol));

    /** Reads the array {@code nodes} of a snapshot. */
    public ClusterReleases(JsonArray nodes) {
        for (JsonElement element : nodes) {
            JsonObject node = element.getAsJsonObject();
            releaseOf(node)
                    .ifPresent(release -> namesByRelease
                            .computeIfAbsent(release, first -> new ArrayList<>())
                            .add(PlainText.of(node.get("name").getAsString())));
        }
    }

    private static Optional<NodeRelease> releaseOf(JsonObject node) {
        if (!node.has("release") || node.get("release").isJsonNull()) {
            return Optional.empty();
        }
        String[] number = node.get("release").getAsString().split("\\.", -1);
        return Optional.of(new NodeRelease(
                Integer.parseInt(number[0]),
                Integer.parseInt(number[1]),
                node.get("minProtocol").getAsInt(),
                node.get("maxProtocol").getAsInt()));
    }

    /** Returns the different releases, the oldest first. */
    public List<NodeRelease> releases() {
        return List.copyOf(namesByRelease.keySet());
    }

    /** Returns whether each two releases have a version of the protocol in common. */
    public boolean shareProtocol() {
        return releases().stream().allMatch(one -> releases().stream().allMatch(one::sharesProtocolWith));
    }

    /** Returns one line with the members of each release; empty if all members have the same release. */
    public Optional<String> describeMix() {
        if (namesByRelease.size() < 2) {
            return Optional.empty();
        }
        return Optional.of("mixed releases: "
                + namesByRelease.entrySet().stream()
                        .map(ClusterReleases::describe)
                        .collect(Collectors.joining("; "))
                + (shareProtocol()
                        ? "; whole jobs move only within one release"
                        : "; programs move only between nodes with a common protocol"));
    }

    private static String describe(Map.Entry<NodeRelease, List<String>> entry) {
        List<String> names = entry.getValue();
        int omitted = names.size() - MAX_NAMES_PER_RELEASE;
        return entry.getKey().describe() + " on "
                + names.stream().limit(MAX_NAMES_PER_RELEASE).collect(Collectors.joining(", "))
                + (omitted > 0 ? " and " + omitted + " more" : "");
    }
}
