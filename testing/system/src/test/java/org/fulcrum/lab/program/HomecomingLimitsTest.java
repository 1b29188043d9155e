package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests programs that reach a resource limit while they are away. A fork brings them home. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.linux")
@Tag("runtime.guest")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HomecomingLimitsTest {
    private final Lab lab;

    HomecomingLimitsTest(Lab lab) {
        this.lab = lab;
    }

    /** The program leaves less room than the runtime's memory in a deputy takes. */
    @ParameterizedTest
    @CsvSource({"RLIMIT_AS, 400 << 20", "RLIMIT_AS, -1", "RLIMIT_DATA, 400 << 20", "RLIMIT_DATA, -1"})
    void programNearItsMemoryLimitComesHomeAndKeepsTheLimit(String resource, String hard) throws Exception {
        SelfMovingScript.run(lab, """
                limit = (resource.%s, (400 << 20, %s))
                resource.setrlimit(*limit)
                move("n2")
                memory = mmap.mmap(-1, 350 << 20, mmap.MAP_PRIVATE)
                memory[-1] = 7
                assert fork_and_wait(lambda: memory[-1]) == 7
                assert resource.getrlimit(limit[0]) == limit[1]
                """.formatted(resource, hard));
    }

    /** The home node maps the file into the deputy too, where the runtime's memory counts towards the limit. */
    @Test
    void programNearItsMemoryLimitMapsFile() throws Exception {
        SelfMovingScript.run(lab, """
                with tempfile.NamedTemporaryFile() as file:
                    file.truncate(350 << 20)
                    resource.setrlimit(resource.RLIMIT_AS, (400 << 20, 400 << 20))
                    move("n2")
                    start = libc.mmap(None, 350 << 20, mmap.PROT_READ, mmap.MAP_PRIVATE, file.fileno(), 0)
                    assert start != -1, os.strerror(ctypes.get_errno())
                """);
    }

    @Test
    void programWithoutFreeDescriptorsComesHomeAndKeepsTheLimit() throws Exception {
        SelfMovingScript.run(lab, """
                limit = (3, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
                move("n2")
                resource.setrlimit(resource.RLIMIT_NOFILE, limit)
                assert fork_and_wait() == 0
                assert resource.getrlimit(resource.RLIMIT_NOFILE) == limit
                """);
    }

    @Test
    void programGetsAsManyDescriptorsAsAtHome() throws Exception {
        SelfMovingScript.run(lab, """
                def count_free():
                    copies = list(iter(lambda: libc.dup(0), -1))
                    for copy in copies:
                        os.close(copy)
                    return len(copies)
                resource.setrlimit(resource.RLIMIT_NOFILE, (256, 256))
                at_home = count_free()
                move("n2")
                assert count_free() == at_home
                """);
    }

    @Test
    void signalInterruptsReadAlthoughNoSignalMayBeQueued() throws Exception {
        SelfMovingScript.run(lab, """
                move("n2")
                resource.setrlimit(resource.RLIMIT_SIGPENDING, (0, 0))
                signal.signal(signal.SIGALRM, lambda *_: None)
                signal.setitimer(signal.ITIMER_REAL, 0.2, 0.2)
                assert libc.read(os.pipe()[0], ctypes.create_string_buffer(1), 1) == -1
                signal.setitimer(signal.ITIMER_REAL, 0)
                assert fork_and_wait() == 0
                """);
    }

    @Test
    void programWithFullQueueComesHomeWithAllItsSignals() throws Exception {
        SelfMovingScript.run(lab, """
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGRTMIN])
                move("n2")
                for value in range(20):
                    assert libc.sigqueue(os.getpid(), signal.SIGRTMIN, value) == 0
                while signal.SIGRTMIN not in signal.sigpending():
                    pass
                limit = (5, resource.getrlimit(resource.RLIMIT_SIGPENDING)[1])
                resource.setrlimit(resource.RLIMIT_SIGPENDING, limit)
                assert fork_and_wait() == 0
                assert resource.getrlimit(resource.RLIMIT_SIGPENDING) == limit
                assert len(list(iter(lambda: signal.sigtimedwait([signal.SIGRTMIN], 0), None))) == 20
                """);
    }

    /** If the host's runtime may not raise limits, the program must come home for the call. */
    @Test
    void rootLocksMoreMemoryThanItsLimit() throws Exception {
        SelfMovingScript.run(lab, """
                memory = ctypes.create_string_buffer(32 << 20)
                resource.setrlimit(resource.RLIMIT_MEMLOCK, (1 << 20, 1 << 20))
                at_home = libc.mlock(memory, len(memory))
                libc.munlockall()
                move("n2")
                assert libc.mlock(memory, len(memory)) == at_home
                """);
    }

    @Test
    void programListsOnlyItsOwnDescriptors() throws Exception {
        SelfMovingScript.run(lab, """
                at_home = os.listdir("/dev/fd")
                move("n2")
                assert os.listdir("/dev/fd") == at_home
                """);
    }
}
