package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves programs that have their own PID namespace, as in a container. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.linux")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PidNamespaceTest {
    /** Mounts the /proc of the namespace. That of the node stays visible, so that the script finds its pid there. */
    private static final String OWN_PROC =
            "mkdir -p /tmp/proc; mount --bind /proc /tmp/proc; mount -t proc proc /proc; ";

    private static final String SCRIPT = """
            import queue, threading
            os.environ["OWN_PID"] = os.readlink("/tmp/proc/self" if os.path.exists("/tmp/proc/self") else "/proc/self")
            pid, listed_pid, signals = os.getpid(), os.readlink("/proc/self"), []
            signal.signal(signal.SIGUSR1, lambda *_: signals.append(1))
            def start_thread():
                requests, answers = queue.Queue(), queue.Queue()
                def serve():
                    while True:
                        requests.get()
                        answers.put((libc.gettid(), open("/proc/thread-self/stat").read().split()[0]))
                threading.Thread(target=serve, daemon=True).start()
                ask = lambda: requests.put(1) or answers.get(timeout=30)
                return ask, ask()
            threads = [start_thread()]
            for node in "n2", "n3", "n1", "n2", "n1":
                move(node)
                threads.append(start_thread())
                assert (os.getpid(), libc.gettid()) == (pid, pid)
                assert all(ask() == ids for ask, ids in threads)
                assert sorted(os.listdir("/proc/self/task")) == sorted([listed_pid] + [ids[1] for _, ids in threads])
                assert "Threads:\\t%d\\n" % (len(threads) + 1) in open("/proc/self/status").read()
                os.setpriority(os.PRIO_PROCESS, threads[-1][1][0], 3)
                signals.clear()
                os.kill(pid, signal.SIGUSR1)
                until(lambda: signals)
            assert fork_and_wait(lambda: os.getppid() == pid) == 1
            """;

    private final Lab lab;

    PidNamespaceTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void programKeepsItsIds() throws Exception {
        run(OWN_PROC + "\"$@\"; exit");
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {OWN_PROC + "exec \"$@\"", "\"$@\"; exit"})
    void firstProcessAndProgramWithTheNodesProcKeepTheirIds(String start) throws Exception {
        run(start);
    }

    @SecondTier
    @Test
    void firstProcessSurvivesItsHomesRuntimeAndDiesOfAFault() throws Exception {
        Process program = lab.startCommand("n1", "unshare", "--pid", "--fork", "/usr/bin/python3", "-u", "-c", """
                import ctypes, os, threading
                thread = threading.Thread(target=lambda: print(input(), threading.get_native_id()))
                thread.start()
                print(os.readlink("/proc/self"))
                thread.join()
                ctypes.string_at(0)
                """);
        int pid = Integer.parseInt(program.inputReader().readLine());
        LabNode home = LabNode.of(lab, "n1");
        home.adopt(pid);
        assertEquals("moved", home.migrateWhenReady(pid, "n2").get("outcome").getAsString());
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        runtime.kill();
        runtime.awaitEnd();
        runtime.start("n1", "n2", "n3");
        program.outputWriter().append("thread\n").flush();
        assertEquals("thread 2", program.inputReader().readLine());
        assertEquals(128 + 11, program.waitFor());
    }

    private void run(String start) throws Exception {
        SelfMovingScript.run(lab, List.of("unshare", "--pid", "--fork", "--mount", "sh", "-c", start, "-"), SCRIPT);
    }
}
