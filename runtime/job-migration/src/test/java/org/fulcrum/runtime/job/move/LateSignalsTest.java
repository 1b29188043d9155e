package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGINT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_KERNEL;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_QUEUE;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_TIMER;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_USER;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.junit.jupiter.api.Test;

class LateSignalsTest {
    private static byte[] info(int signal, int code) {
        return struct(SignalInfo.BYTES).putInt(signal).putInt(0).putInt(code).array();
    }

    @Test
    void onlyNewSignalsOfProcessesAndTerminalsArePassedOn() {
        List<byte[]> pending = List.of(
                info(40, SI_QUEUE),
                info(40, SI_QUEUE),
                info(10, SI_USER),
                info(14, SI_KERNEL),
                info(41, SI_TIMER),
                info(SIGCHLD, 1),
                info(SIGINT, SI_KERNEL),
                info(SIGTERM, SI_USER));

        List<byte[]> late = LateSignals.newOnes(pending, List.of(info(40, SI_QUEUE), info(10, SI_USER)));

        assertEquals(
                List.of(40, SIGINT, SIGTERM),
                late.stream().map(SignalInfo::signal).toList());
    }
}
