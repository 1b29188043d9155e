package org.fulcrum.runtime.linux.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SignalNumbers;
import org.fulcrum.runtime.linux.proc.Signals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Needs root, but no node. */
@Tag("lab")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TracedProcessTest {
    /** The second thread gets, in its PID namespace, the id that the polling thread has outside. */
    private static final String PROGRAM = """
        import os, select, sys, threading, time
        ids = []
        def poll():
            ids.extend([int(os.readlink('/proc/thread-self').split('/')[-1]), threading.get_native_id()])
            select.epoll().poll()
        threading.Thread(target=poll, daemon=True).start()
        while not ids or not open('/proc/%d/syscall' % ids[0]).read().startswith('232 '): time.sleep(0.01)
        with open('/proc/sys/kernel/ns_last_pid', 'w') as last: last.write(str(ids[0] - 1))
        second = threading.Thread(target=time.sleep, args=[60], daemon=True); second.start()
        print(os.readlink('/proc/self'), *ids, second.native_id, flush=True)
        sys.stdin.read()
        """;

    @Test
    void threadKeepsItsRegistersIfAnotherThreadHasItsIdOutsideTheNamespace() throws IOException {
        Process child = new ProcessBuilder("unshare", "--pid", "--kill-child", "/usr/bin/python3", "-c", PROGRAM)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            List<Integer> ids = Stream.of(
                            Objects.requireNonNull(child.inputReader().readLine())
                                    .split(" "))
                    .map(Integer::valueOf)
                    .toList();
            int polling = ids.get(2);
            int second = ids.get(3);
            assertEquals(ids.get(1), second);
            try (Tracer tracer = Tracer.atHome(ids.getFirst())) {
                TracedProcess process = new TracedProcess(tracer.ptrace(), ids.getFirst(), 1);
                tracer.run(() -> process.seizeAll(Ptrace.OPTIONS_HOME));

                assertNotEquals(
                        Nr.EPOLL_WAIT,
                        tracer.call(() -> process.stopRegisters(second)).origRax());
                assertEquals(
                        -Errno.EINTR,
                        tracer.call(() -> process.stopRegisters(polling)).rax());
            }
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void killedProcessEndsIfNobodyWaitsForTheTaskThatWaitsForIt() throws IOException, InterruptedException {
        Process parent = new ProcessBuilder("unshare", "--pid", "--kill-child", "/usr/bin/python3", "-c", PROGRAM)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            int pid = Integer.parseInt(
                    Objects.requireNonNull(parent.inputReader().readLine()).split(" ", 2)[0]);
            Tracer tracer = Tracer.ofBody(1, pid);
            tracer.run(() -> new TracedProcess(tracer.ptrace(), pid, 1).seizeAll(Ptrace.OPTIONS_BODY));
            CountDownLatch started = new CountDownLatch(1);
            tracer.post(() -> {
                started.countDown();
                tracer.ptrace().await(pid);
            });
            started.await();

            Signals.send(pid, SignalNumbers.SIGKILL);
            tracer.closeAfterKill(Duration.ofSeconds(20));

            assertTrue(parent.waitFor(Duration.ofSeconds(20)), "the parent has not got the status");
        } finally {
            parent.destroyForcibly();
        }
    }
}
