package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.SpinBudget;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stream of a body. Usually the thread in {@link #run} reads. A thread that has just sent a call may read
 * instead while it expects the answer soon ({@link #readWhile}). This saves the time to wake another thread.
 */
public final class StreamReader {
    private final FrameStream stream;
    private final FrameHandler handler;
    private final Epoll epoll = new Epoll();
    private final ReentrantLock readLock = new ReentrantLock();
    private final SpinBudget spin = new SpinBudget();
    private volatile boolean ended;
    private volatile @Nullable IOException failure;

    /** Handler for the frame that was just received. Runs on the thread that reads, for one frame at a time. */
    interface FrameHandler {
        void handle() throws IOException;
    }

    /** Test whether an answer has not arrived yet. */
    public interface MissingAnswer {
        boolean test();
    }

    StreamReader(FrameStream stream, FrameHandler handler) {
        this.stream = stream;
        this.handler = handler;
        epoll.addOnce(stream.socket().fd());
    }

    /** Reads until {@link #end}. */
    void run() throws IOException {
        try {
            while (!ended) {
                readAll();
                if (!ended) {
                    epoll.isWakeUp(epoll.await(-1) > 0 ? epoll.readyDescriptor(0) : -1);
                }
                IOException cause = failure;
                if (cause != null) {
                    throw cause;
                }
            }
        } finally {
            close();
        }
    }

    private void close() {
        readLock.lock(); // afterwards, no other thread uses the epoll
        try {
            ended = true;
            epoll.close();
        } finally {
            readLock.unlock();
        }
    }

    private void readAll() throws IOException {
        readLock.lock();
        try {
            while (!ended && readNext() && stream.hasBufferedFrame()) {}
            if (!ended) {
                epoll.arm(stream.socket().fd()); // also reports the data that is still in the socket
            }
        } finally {
            readLock.unlock();
        }
    }

    /**
     * Reads while an answer is missing. Returns immediately if recent answers arrived too slowly for this to save time.
     */
    public void readWhile(MissingAnswer missing) {
        if (!readLock.tryLock()) {
            return; // another thread is already reading
        }
        try {
            if (!ended && spin.shouldSpin()) {
                epoll.disarm(stream.socket().fd());
                spin.begin();
                while (!ended && missing.test() && (readNext() || spin.shouldPollAgain())) {}
                while (!ended && stream.hasBufferedFrame() && readNext()) {}
                if (!ended) {
                    epoll.arm(stream.socket().fd());
                }
            }
        } catch (IOException e) {
            failure = e;
            epoll.wake();
        } finally {
            readLock.unlock();
        }
    }

    private boolean readNext() throws IOException {
        boolean received = stream.receiveNow();
        if (received) {
            handler.handle();
        }
        return received;
    }

    /**
     * Notes how long an answer took. Must be called by the thread that reads.
     *
     * @param nanos time since the call was sent, in nanoseconds
     */
    public void noteAnswer(long nanos) {
        spin.adjust(nanos);
    }

    /** Frees the memory of large frames, unless a thread is reading. Callable from any thread. */
    void shrinkBuffers() {
        if (readLock.tryLock()) {
            try {
                stream.shrinkBuffers();
            } finally {
                readLock.unlock();
            }
        }
    }

    /** Makes {@link #run} return. */
    void end() {
        ended = true;
        epoll.wake();
    }
}
