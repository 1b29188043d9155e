package org.fulcrum.runtime.cli.doctor;

import com.google.gson.JsonObject;
import java.io.PrintWriter;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.member.config.Diagnosis;

/** Prints the results of checks. */
public final class DiagnosisFormat {
    private DiagnosisFormat() {}

    /** Prints a result for people. */
    public static void print(PrintWriter out, Diagnosis result) {
        out.printf("%-8s %-13s %s%n", result.level().word(), result.check(), PlainText.of(result.text()));
        if (!result.fix().isEmpty()) {
            out.printf("%22s fix: %s%n", "", result.fix());
        }
    }

    /** Returns a result for scripts. */
    public static JsonObject toJson(Diagnosis result) {
        JsonObject object = new JsonObject();
        object.addProperty("level", result.level().word());
        object.addProperty("check", result.check());
        object.addProperty("text", result.text());
        object.addProperty("fix", result.fix());
        return object;
    }
}
