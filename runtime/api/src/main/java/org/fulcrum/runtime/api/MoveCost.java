package org.fulcrum.runtime.api;

import java.util.Optional;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.unit.ByteSize;

/**
 * Cost of the latest move of a process.
 *
 * @param from node that the process left
 * @param to node that the process went to
 * @param bytes memory transferred, bytes
 * @param totalMillis time from the order until the program ran at the target, milliseconds
 * @param frozenMillis time during which the program was frozen, milliseconds
 */
public record MoveCost(String from, String to, long bytes, double totalMillis, double frozenMillis) {
    /** Stands for the checkpoint directory wherever a node is expected. No node can have this name. */
    public static final String STORAGE = "(storage)";

    /** The destination of a checkpoint, after which the job continues at its home. */
    public static final String CHECKPOINT = "(checkpoint)";

    private static final Pattern DESCRIBED = Pattern.compile(
            "(?:moved from [^;]*?, frozen|is stored, and has left [^;]*?,|(has resumed on) [^;]*?,) (\\d{1,12}) ms");

    /** The time for which a job was paused by a migration or its hibernation, or the time of its resume. */
    public record Pause(long millis, boolean isOfResume) {}

    /** Reads the text of {@link #describe} in an event. Returns empty for any other text, and for a checkpoint. */
    public static Optional<Pause> pauseIn(String text) {
        return DESCRIBED
                .matcher(text)
                .results()
                .findFirst()
                .map(found -> new Pause(Long.parseLong(found.group(2)), found.group(1) != null));
    }

    /** Returns the move as the rest of a sentence about the process or the job. Stored events have these words. */
    public String describe() {
        String figures = "%s, %.0f ms".formatted(ByteSize.of(bytes), totalMillis);
        if (to.equals(CHECKPOINT)) {
            return "has a new checkpoint: %s, frozen %.0f ms".formatted(figures, frozenMillis);
        }
        if (to.equals(STORAGE)) {
            return "is stored, and has left " + from + ": " + figures;
        }
        return from.equals(STORAGE)
                ? "has resumed on " + to + ": " + figures
                : "moved from %s to %s: %s, frozen %.0f ms".formatted(from, to, figures, frozenMillis);
    }
}
