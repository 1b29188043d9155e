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
        assertEquals(isQuiet, new TcpActivity(sent, received, replies).isQuiet(() -> waits), name);
    }
}
