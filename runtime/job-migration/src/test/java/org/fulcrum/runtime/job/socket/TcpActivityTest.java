package org.fulcrum.runtime.job.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TcpActivityTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        heartbeat with its answer,        604,  600, true,  true,  true
        answer that has just come,        104,  100, false, false, false
        open request,                    9000, 9500, false, false, false
        slow download,                   9000, 1500, false, true,  false
        finished download,               9000, 2000, false, false, true
        request right after an answer,   9000, 9000, true,  true,  false
        answer within the same tick,     9000, 9000, false, true,  true
        the same while the job computes, 9000, 9000, true,  false, true
        """)
    void connectionIsQuietBetweenRequests(
            String name, long sent, long received, boolean replies, boolean waits, boolean isQuiet) {
        assertEquals(isQuiet, new TcpActivity(sent, received, replies, true).isQuiet(() -> waits), name);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        log between two records,      600,  9000, false, false, true
        log that has just been sent,  100,  9000, false, false, false
        first request,               9000,  9100, false, true,  false
        log after a handshake,       2000, 30000, true,  false, true
        request after a long pause,  1000, 90000, true,  false, false
        slow query,                 80000, 90000, true,  true,  false
        """)
    void connectionThatOnlySendsIsQuietUnlessItIsAwaited(
            String name, long sent, long received, boolean hasReceived, boolean waits, boolean isQuiet) {
        assertEquals(isQuiet, new TcpActivity(sent, received, false, hasReceived).isQuiet(() -> waits), name);
    }
}
