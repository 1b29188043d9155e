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

/** Moves programs with many threads, descriptors or ranges of pages to two hosts and home again. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.linux")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeProgramsTest {
    private static final String RESIDENT = """
            def resident_mib():
                return int(open("/proc/self/statm").read().split()[1]) >> 8
            """;

    private final Lab lab;

    LargeProgramsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void sparseHeapWithHugePagesStaysSmall() throws Exception {
        SelfMovingScript.run(lab, RESIDENT + """
                heap = mmap.mmap(-1, 512 << 20, mmap.MAP_PRIVATE)
                heap.madvise(mmap.MADV_NOHUGEPAGE)
                heap[::2 << 20] = b"x" * 256
                heap.madvise(mmap.MADV_HUGEPAGE)
                for node in "n2", "n1":
                    move(node)
                    assert resident_mib() < 256, resident_mib()
                    assert heap[::2 << 20] == b"x" * 256
                assert libc.prctl(42, 0, 0, 0, 0) == 0, "huge pages are still turned off"
                """);
    }

    @SecondTier
    @Test
    void programWithMoreThreadsThanItsDescriptorLimitMoves() throws Exception {
        SelfMovingScript.run(lab, """
                import threading
                limit = (1024, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
                resource.setrlimit(resource.RLIMIT_NOFILE, limit)
                threading.stack_size(64 << 10)
                gate, done = threading.Event(), []
                threads = [threading.Thread(target=lambda: done.append(gate.wait() and os.getppid())) for _ in range(2000)]
                for thread in threads: thread.start()
                for node in "n2", "n3", "n1", "n2":
                    move(node)
                    assert resource.getrlimit(resource.RLIMIT_NOFILE) == limit
                    copies = [os.dup(0) for _ in range(900)]
                    assert copies == list(range(3, 903))
                    os.closerange(3, 903)
                gate.set()
                for thread in threads: thread.join()
                assert done == [os.getppid()] * 2000
                """);
    }

    @SecondTier
    @Test
    void programWithTenThousandDescriptorsMoves() throws Exception {
        SelfMovingScript.run(lab, """
                resource.setrlimit(resource.RLIMIT_NOFILE, (10_100, 10_100))
                pipes = [os.pipe() for _ in range(5000)]
                for node in "n2", "n3", "n1":
                    for _, writer in pipes: os.write(writer, node.encode())
                    move(node)
                    assert all(os.read(reader, 9) == node.encode() for reader, _ in pipes)
                """);
    }

    @SecondTier
    @Test
    void tableWithGapAfterEachPageMoves() throws Exception {
        SelfMovingScript.run(lab, RESIDENT + """
                table = mmap.mmap(-1, 100_000 * 8192, mmap.MAP_PRIVATE)
                table.madvise(mmap.MADV_NOHUGEPAGE)
                marks = os.urandom(100_000)
                table[::8192] = marks
                for node in "n2", "n3", "n1":
                    move(node)
                    assert table[::8192] == marks
                    assert resident_mib() < 450, resident_mib()
                """);
    }
}
