package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.jobmanager.StoreReport;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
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
        String warning = key.nextStep() == ClusterKey.RotationStep.DROP ? resealStoredJobs() : "";
        ClusterKey next = key.rotated();
        next.replace(keyFile);
        String step = switch (key.nextStep()) {
            case TRUST ->
                "step 1 of 3: the key trusts a second CA\nBefore step 2, give partner sites the output of"
                        + " `fulcrum key export`, and give people new certificates.";
            case USE -> "step 2 of 3: nodes use the second CA";
            case DROP -> "step 3 of 3: the first CA is dropped\nGive partner sites the output of `fulcrum key export`.";
        };
        return step + warning + "\nCopy " + keyFile + " to every node. `fulcrum key status` then shows "
                + next.fingerprint() + ".";
    }

    /** A stored job is lost with the key of its seal. Returns a warning if {@code --force} has skipped a failure. */
    private String resealStoredJobs() throws IOException {
        JsonObject request = Verb.request("job-store");
        request.addProperty("reseal", true);
        try {
            StoreReport report = JobJson.GSON
                    .fromJson(
                            ask(request, "stored jobs may still need the first CA")
                                    .get("nodes"),
                            StoreReport[].class)[0];
            if (report.unsealed() > 0
                    || !report.directory().isEmpty() && report.keys().isEmpty()) {
                throw new IOException(
                        "stored jobs may still need the first CA: " + String.join("; ", report.problems()));
            }
            return "";
        } catch (IOException e) {
            if (!force) {
                throw new IOException(
                        e.getMessage() + "; --force takes the step, and such jobs can then never resume", e);
            }
            return "\nwarning: " + e.getMessage()
                    + "; keep a copy of the previous key until `fulcrum doctor` shows that none does";
        }
    }

    /** Returns whether this is the key of {@code checkpoint.key}, and all nodes have loaded it. */
    private boolean isLoadedAsSeal(ClusterKey key) throws IOException {
        StoreReport[] reports = JobJson.GSON.fromJson(
                ask(Verb.request("job-store"), "--force takes the step without asking the nodes")
                        .get("nodes"),
                StoreReport[].class);
        return reports.length > 0
                && Stream.of(reports)
                        .allMatch(report -> report.keys().equals(key.sealKeys().fingerprint()));
    }

    private void requireLoadedEverywhere(ClusterKey key, Path keyFile) throws IOException {
        JsonObject keys = askForKeys("--force takes the step without asking the nodes");
        JsonPrimitive expected = new JsonPrimitive(key.fingerprint());
        List<String> behind = keys.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> !expected.equals(node.get("fingerprint")))
                .map(node -> Tables.text(node, "name"))
                .toList();
        if (!behind.isEmpty() && (behind.size() < keys.getAsJsonArray("nodes").size() || !isLoadedAsSeal(key))) {
            throw new IOException("these nodes have not confirmed the key: " + String.join(", ", behind) + "; copy "
                    + keyFile + " to them, or use --force");
        }
    }
}
