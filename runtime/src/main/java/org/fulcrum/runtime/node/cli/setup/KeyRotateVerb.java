package org.fulcrum.runtime.node.cli.setup;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.security.ClusterKey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rotate",
        description = "Takes the next of the three steps that replace the cluster key while programs run.",
        footer = {
            "",
            "The steps: trust a second CA, use it, drop the first. After each step, copy the key to every node.",
            "A step is refused until all nodes have loaded the result of the previous step."
        })
final class KeyRotateVerb extends KeyFileVerb {
    @Option(
            names = "--force",
            description = "Do not ask the nodes. A node that misses a step cannot connect until it gets the key.")
    private boolean force;

    @Override
    String run(Path keyFile) throws IOException {
        ClusterKey key = ClusterKey.read(keyFile);
        if (!force) {
            requireLoadedEverywhere(key, keyFile);
        }
        ClusterKey next = key.rotated();
        next.replace(keyFile);
        String step = switch (key.nextStep()) {
            case TRUST ->
                "step 1 of 3: the key trusts a second CA\nBefore step 2, give partner sites the output of"
                        + " `fulcrum key export`, and give people new certificates.";
            case USE -> "step 2 of 3: nodes use the second CA";
            case DROP -> "step 3 of 3: the first CA is dropped\nGive partner sites the output of `fulcrum key export`.";
        };
        return step + "\nCopy " + keyFile + " to every node. `fulcrum key status` then shows " + next.fingerprint()
                + ".";
    }

    private void requireLoadedEverywhere(ClusterKey key, Path keyFile) throws IOException {
        JsonObject keys = askForKeys("--force takes the step without asking the nodes");
        JsonPrimitive expected = new JsonPrimitive(key.fingerprint());
        List<String> behind = keys.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> !expected.equals(node.get("fingerprint")))
                .map(node -> Tables.text(node, "name"))
                .toList();
        if (!behind.isEmpty()) {
            throw new IOException("these nodes have not confirmed the key: " + String.join(", ", behind) + "; copy "
                    + keyFile + " to them, or use --force");
        }
    }
}
