package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.SystemWork;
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
    private final NodeClock clock;
    private final ReentrantLock asking = new ReentrantLock();
    private volatile @Nullable Answer<T> last;

    /** Asks nothing yet. */
    public Recent(Question<T> question) {
        this(SystemWork.INSTANCE, question);
    }

    /** Measures ages with another clock. */
    public Recent(NodeClock clock, Question<T> question) {
        this.clock = clock;
        this.question = question;
    }

    /** Returns an answer to a question that was asked at most {@code maxAge} before this call. */
    public T get(Duration maxAge) throws IOException {
        long oldestNanos = clock.nanos() - maxAge.toNanos();
        asking.lock();
        try {
            Answer<T> answer = last;
            if (answer == null || answer.askedNanos - oldestNanos < 0) {
                long now = clock.nanos();
                answer = new Answer<>(question.ask(), now);
                last = answer;
            }
            return answer.value;
        } finally {
            asking.unlock();
        }
    }

    /** Makes the next call ask again. */
    public void forget() {
        last = null;
    }
}
