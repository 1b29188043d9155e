package org.fulcrum.lab.program;

import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what libraries and languages do without the knowledge of their users, and the texts of refusals. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.move")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OrdinaryProgramsTest {
    private final Lab lab;

    OrdinaryProgramsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void semaphoreMovesOnlyIfNoOtherProcessCanReachIt() throws Exception {
        SelfMovingScript.run(lab, """
                libc.sem_open.restype = ctypes.c_void_p
                semaphores = [ctypes.c_void_p(libc.sem_open(name, os.O_CREAT, 0o600, 1)) for name in (b"/a", b"/b")]
                assert len(blockers("n2")) == 1 and "semaphores" in blockers("n2")[0]
                libc.sem_unlink(b"/a"), libc.sem_unlink(b"/b")
                child = os.fork() or signal.pause()
                assert len(blockers("n2")) == 1
                os.kill(child, signal.SIGKILL), os.wait()
                for node in "n2", "n3", "n1":
                    move(node)
                    libc.sem_post(semaphores[1])
                fork_and_wait(lambda: libc.sem_post(semaphores[1]))
                assert [[libc.sem_trywait(s) for _ in range(9)].count(0) for s in semaphores] == [1, 5]
                """);
    }

    @SecondTier
    @Test
    void refusalAndHomecomingNameEachFileOnce() throws Exception {
        SelfMovingScript.run(lab, """
                file = open("/tmp/shared", "w+b")
                file.truncate(4096)
                move("n2")
                mappings = [mmap.mmap(file.fileno(), 4096) for _ in range(3)]
                until(lambda: homecoming_cause() == "mmap of /tmp/shared")
                assert ["/tmp/shared" in text for text in blockers("n2")] == [True]
                """);
    }

    /** Julia writes compiled code in this way. */
    @SecondTier
    @Test
    void programWritesItsReadOnlyMemoryWithoutComingHome() throws Exception {
        SelfMovingScript.run(lab, """
                libc.mmap.restype = ctypes.c_void_p
                code = libc.mmap(None, 1 << 20, mmap.PROT_READ | mmap.PROT_EXEC, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS, -1, 0)
                memory, read_only = os.open("/proc/self/mem", os.O_RDWR), os.open("/proc/self/mem", os.O_RDONLY)
                data = os.urandom(200_000)
                move("n2")
                assert os.pwrite(memory, data, code) == len(data) and os.pread(memory, len(data), code) == data
                assert libc.pwrite(memory, data, 1, ctypes.c_long(0)) == -1 and ctypes.get_errno() == 5
                assert libc.pwrite(read_only, data, 1, ctypes.c_long(code)) == -1 and ctypes.get_errno() == 9
                move("n1")
                assert ctypes.string_at(code, len(data)) == data
                """);
    }

    @SecondTier
    @Test
    void cacheOfSssdIsNoObstacle() throws Exception {
        String withCache = "mount -t tmpfs none /var/lib && mkdir -p /var/lib/sss/mc && exec \"$@\"";
        SelfMovingScript.run(lab, List.of("unshare", "--mount", "sh", "-c", withCache, "-"), """
                def mapped_while_written(path):
                    writer = open(path, "wb", 0)
                    writer.write(b"user")
                    return writer, mmap.mmap(os.open(path, os.O_RDONLY), 0, mmap.MAP_SHARED, mmap.PROT_READ)
                writer, cache = mapped_while_written("/var/lib/sss/mc/passwd")
                move("n2")
                assert cache[:] == b"user"
                move("n1")
                os.pwrite(writer.fileno(), b"news", 0)
                assert cache[:] == b"news"
                others = [mapped_while_written("/var/lib/" + name) for name in ("one", "two")]
                assert len(blockers("n2")) == 2
                """);
    }

    @Test
    void affinityIsKeptButDoesNotBindAGuest() throws Exception {
        SelfMovingScript.run(lab, """
                import threading
                everywhere = os.sched_getaffinity(0)
                one = {max(everywhere)}
                os.sched_setaffinity(0, one)
                move("n2")
                seen = []
                thread = threading.Thread(target=lambda: seen.append(os.sched_getaffinity(0)))
                thread.start(), thread.join()
                assert seen == [one]
                assert libc.sched_setaffinity(0, 128, bytes(127) + b"\\x80") == -1
                def runs_elsewhere():
                    other = everywhere - {libc.sched_getcpu()}
                    os.sched_setaffinity(0, other)
                    return libc.sched_getcpu() not in other
                until(runs_elsewhere)
                os.sched_setaffinity(0, one)
                move("n1")
                assert os.sched_getaffinity(0) == one
                move("n3")
                os.sched_setaffinity(0, everywhere)
                move("n1")
                assert os.sched_getaffinity(0) == everywhere
                """);
    }
}
