package org.fulcrum.lab.desk;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** The selectors of chips. */
final class Chips {
    private Chips() {}

    /** Returns the chip of the job that a process has begun. */
    static String ofJob(Lab lab, String home, int firstPid) {
        Supplier<Optional<String>> id = () -> lab.json(home, "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("state").getAsString().equals("running")
                        && job.get("home").getAsString().equals(home)
                        && job.get("pid").getAsInt() == firstPid)
                .map(job -> job.get("id").getAsString())
                .findFirst();
        Waits.until(
                "process " + firstPid + " has a job",
                Duration.ofSeconds(30),
                () -> id.get().isPresent());
        return "#job-" + id.get().orElseThrow();
    }

    /** Returns the chip of a process that runs away from home. */
    static String ofGuest(String home, int pid) {
        return "#chip-" + home + "-" + pid;
    }

    /** Returns the chip of a process in the panel of the open job. */
    static String ofMember(String home, int pid) {
        return "#member-chip-" + home + "-" + pid;
    }
}
