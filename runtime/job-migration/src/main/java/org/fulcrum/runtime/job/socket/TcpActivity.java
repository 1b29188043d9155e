package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_INFO;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_QUICKACK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.abi.Nr;

/**
 * The recent use of a TCP connection.
 *
 * @param sentMillis time since the job has last sent data
 * @param receivedMillis time since data has last arrived
 * @param repliesQuickly whether the kernel delays its acknowledgements, because the job has sent right after it has
 *     received
 * @param hasReceived whether any data has ever arrived
 */
record TcpActivity(long sentMillis, long receivedMillis, boolean repliesQuickly, boolean hasReceived) {
    private static final long SILENCE_MILLIS = 2_000;

    /** A client that sends a heartbeat each second is never silent for longer. */
    private static final long SILENCE_AFTER_QUICK_ANSWER_MILLIS = 500;

    /** A server that has been silent for this long may have sent only a greeting, as in a TLS handshake. */
    private static final long SILENT_SERVER_MILLIS = 30_000;

    private static final long UPLOAD_PAUSE_MILLIS = 60_000;
    private static final int INFO_BYTES = 156;
    private static final int LAST_SENT = 44;
    private static final int LAST_RECEIVED = 52;
    private static final int DATA_SEGMENTS_RECEIVED = 152;

    static TcpActivity of(int fd) {
        ByteBuffer info = struct(INFO_BYTES);
        ByteBuffer quick = ints(0);
        RUNTIME.require("TCP_INFO", Nr.GETSOCKOPT, fd, IPPROTO_TCP, TCP_INFO, info, ints(INFO_BYTES));
        RUNTIME.require("TCP_QUICKACK", Nr.GETSOCKOPT, fd, IPPROTO_TCP, TCP_QUICKACK, quick, ints(Integer.BYTES));
        return new TcpActivity(
                Integer.toUnsignedLong(info.getInt(LAST_SENT)),
                Integer.toUnsignedLong(info.getInt(LAST_RECEIVED)),
                quick.getInt(0) == 0,
                info.getInt(DATA_SEGMENTS_RECEIVED) != 0);
    }

    /**
     * Returns whether the last request seems to have its whole answer, or to need none. The kernel's clock cannot order
     * a request and an answer within one tick. Then a job that {@code waits} for input stands for an open request.
     */
    boolean isQuiet(BooleanSupplier waits) {
        long answerMillis = sentMillis - receivedMillis;
        if (answerMillis < 0) {
            return onlySends() && !waits.getAsBoolean();
        }
        long silenceMillis =
                answerMillis < SILENCE_AFTER_QUICK_ANSWER_MILLIS ? SILENCE_AFTER_QUICK_ANSWER_MILLIS : SILENCE_MILLIS;
        return receivedMillis >= silenceMillis && !(answerMillis == 0 && repliesQuickly && waits.getAsBoolean());
    }

    /** Returns whether the connection is between two records that the server does not answer, as for a log. */
    private boolean onlySends() {
        return hasReceived
                ? receivedMillis >= SILENT_SERVER_MILLIS && sentMillis >= SILENCE_MILLIS
                : sentMillis >= SILENCE_AFTER_QUICK_ANSWER_MILLIS;
    }

    /** A server that has ended its output may still read. */
    boolean mayUpload() {
        return sentMillis < Math.min(receivedMillis, UPLOAD_PAUSE_MILLIS);
    }
}
