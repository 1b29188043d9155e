package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An answer of Slurm that several callers share, so that the controller gets fewer questions. Thread-safe. */
public final class Recent<T> {
    /** Asks Slurm. */
    public interface Question<T> {
        /** Returns the present answer. */
        T ask() throws IOException;
    }

    private record Answer<T>(T value, long askedNanos) {}

    private final Question<T> question;
    private volatile @Nullable Answer<T> last;

    /** Asks nothing yet. */
    public Recent(Question<T> question) {
        this.question = question;
    }

    /** Returns an answer to a question that was asked at most {@code maxAge} before this call. */
    public T get(Duration maxAge) throws IOException {
        long oldestNanos = System.nanoTime() - maxAge.toNanos();
        synchronized (this) {
            Answer<T> answer = last;
            if (answer == null || answer.askedNanos - oldestNanos < 0) {
                long now = System.nanoTime();
                answer = new Answer<>(question.ask(), now);
                last = answer;
            }
            return answer.value;
        }
    }

    /** Makes the next call ask again. */
    public void forget() {
        last = null;
    }
}
