package org.fulcrum.runtime.job.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watches real programs with a Unix connection. Needs root, but no node. */
@Tag("lab")
class SocketWaitTest {
    private static final String START = """
        import os, select, socket, threading, time
        s, server = socket.socketpair(); os.dup2(s.fileno(), 9); other = os.pipe()[0]
        def watch(poller, *all):
            for fd in all: poller.register(fd, select.POLLIN)
            return poller
        def serve(work): threading.Thread(target=lambda: [(work(), time.sleep(0.01)) for _ in range(9999)]).start()
        print(flush=True)
        """;

    private static Process start(String program) throws IOException {
        Process child = new ProcessBuilder("/usr/bin/python3", "-c", START + program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertEquals("", child.inputReader().readLine());
        return child;
    }

    private static OutsideConnection connectionOf(Process child) {
        Holder holder = new Holder((int) child.pid(), 9);
        return new OutsideConnection(List.of(holder), holder.link(), new OutsidePeer.Unix("/service"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        time.sleep(99)                            | NONE
        os.read(other, 1)                         | NONE
        os.read(9, 1)                             | ALONE
        watch(select.poll(), other).poll()        | NONE
        watch(select.poll(), 9).poll(99000)       | ALONE
        watch(select.poll(), other, 9).poll()     | AMONG_OTHERS
        select.select([other], [], [])            | NONE
        select.select([9], [], [])                | ALONE
        select.select([other, 9], [], [])         | AMONG_OTHERS
        watch(select.epoll(), other).poll()       | NONE
        watch(select.epoll(), 9).poll()           | ALONE
        watch(select.epoll(), other, 9).poll()    | AMONG_OTHERS
        """)
    void connectionIsQuietUnlessAThreadWaitsOnlyForIt(String call, SocketWait expected) throws IOException {
        Process child = start(call);
        try {
            OutsideConnection connection = connectionOf(child);
            Awaitility.await().until(() -> ProcFs.state((int) child.pid()).equals(Optional.of('S')));

            assertEquals(expected, SocketWait.of(connection.holders()));
            assertEquals(expected != SocketWait.ALONE, connection.isQuiet());
        } finally {
            child.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"9, true", "other, false"})
    void eventLoopAwaitsItsSocketsWhileItWorks(String watched, boolean isAwaited) throws IOException {
        Process child = start("loop = watch(select.epoll(), " + watched + "); print(flush=True); time.sleep(99)");
        try {
            assertEquals("", child.inputReader().readLine());
            assertEquals(isAwaited, SocketWait.isAwaited(connectionOf(child).holders()));
        } finally {
            child.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        time.sleep(99)                                   | false
        serve(lambda: (server.send(b'x'), s.recv(1)))    | true
        serve(lambda: (s.send(b'x'), server.recv(1)))    | true
        """)
    void trafficShowsEvenIfItIsReadAtOnce(String program, boolean isActive) throws IOException {
        Process child = start(program);
        try {
            assertEquals(
                    isActive,
                    UnixTraffic.firstActive(List.of(connectionOf(child))).isPresent());
        } finally {
            child.destroyForcibly();
        }
    }
}
