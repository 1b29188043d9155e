package org.fulcrum.bench.result;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.fulcrum.runtime.api.Release;

/**
 * When, where and with which build figures were measured. Figures from different processor models cannot be compared.
 *
 * @param load load average of the last minute
 */
public record RunConditions(
        Instant time, Release release, String processorModel, int processors, String kernel, String load) {
    /** Returns the current conditions on this machine. */
    public static RunConditions now() throws IOException {
        return new RunConditions(
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                Release.current(),
                processorModel(Files.readString(Path.of("/proc/cpuinfo"))),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.version"),
                Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
    }

    /** Returns the model of the first processor in the text of {@code /proc/cpuinfo}. */
    static String processorModel(String cpuInfo) {
        return cpuInfo.lines()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("unknown model");
    }

    /** Returns the conditions as a sentence. */
    public String describe() {
        return "Measured %s with release %s on %d processors (%s), Linux %s, load %s."
                .formatted(time, release.describe(), processors, processorModel, kernel, load);
    }

    /** Returns the conditions as a new JSON object. */
    public JsonObject json() {
        JsonObject all = new JsonObject();
        all.addProperty("takenAt", time.toString());
        all.addProperty("release", release.version());
        all.addProperty("commit", release.commit());
        all.addProperty("kernel", kernel);
        all.addProperty("processorModel", processorModel);
        all.addProperty("processors", processors);
        all.addProperty("load", load);
        return all;
    }
}
