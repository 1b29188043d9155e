package org.fulcrum.lab;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.util.List;

/** Makes one of three nodes the best node, whatever the load is. */
public final class OpenNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private OpenNodes() {}

    /** Cordons the other nodes, and waits until all nodes know this. */
    public static void openOnly(Lab lab, String open) {
        SharedLab.NODES.forEach(node -> lab.fulcrum(node, node.equals(open) ? "undrain" : "cordon", node)
                .requireSuccess());
        for (String node : SharedLab.NODES) {
            Waits.until(
                    node + " knows the open node",
                    TIMEOUT,
                    () -> openNodes(lab, node).equals(List.of(open)));
        }
    }

    private static List<String> openNodes(Lab lab, String asked) {
        return lab.json(asked, "nodes").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.getAsJsonObject("standing")
                        .get("state")
                        .getAsString()
                        .equals("OPEN"))
                .map(node -> node.get("name").getAsString())
                .toList();
    }
}
