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

/** Tests that mappings keep locks and deleted files exactly as long as without a move. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FileLocksTest {
    private static final String HELPERS = """
            import fcntl
            SIZE = 1 << 20
            libc.mmap.restype = libc.mremap.restype = ctypes.c_void_p
            def locked_mapping(path, kind=mmap.MAP_PRIVATE, size=SIZE):
                with open(path, "wb") as file:
                    file.write(b"x" * SIZE)
                with open(path, "rb") as file:
                    fcntl.flock(file, fcntl.LOCK_SH)
                    return ctypes.c_void_p(libc.mmap(None, size, mmap.PROT_READ, kind, file.fileno(), ctypes.c_long(0)))
            def is_free(path):
                with open(path, "rb") as file:
                    return libc.flock(file.fileno(), fcntl.LOCK_EX | fcntl.LOCK_NB) == 0
            """;

    private final Lab lab;

    FileLocksTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void unmappedFileIsReleasedBeforeTheNextLock() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                early = locked_mapping("/tmp/early")
                move("n2")
                for path, address in ("/tmp/early", early), ("/tmp/late", locked_mapping("/tmp/late", mmap.MAP_SHARED)):
                    assert not is_free(path)
                    libc.munmap(address, SIZE)
                    assert is_free(path)
                move("n1")
                """);
    }

    @SecondTier
    @Test
    void otherProcessGetsTheLockWhileTheProgramWaitsForIt() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                address = locked_mapping("/tmp/awaited")
                reader, writer = os.pipe()
                if os.fork() == 0:
                    libc.munmap(address, SIZE)
                    fcntl.flock(os.open("/tmp/awaited", os.O_RDONLY), fcntl.LOCK_EX)
                    os._exit(0)
                os.close(writer)
                move("n2")
                libc.munmap(address, SIZE)
                assert select.select([reader], [], [], 30)[0]
                move("n1")
                """);
    }

    @SecondTier
    @Test
    void deletedFileLosesItsSpaceWhenItIsUnmapped() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                used = lambda: os.statvfs("/dev/shm").f_blocks - os.statvfs("/dev/shm").f_bfree
                first, second = (locked_mapping("/dev/shm/" + name, mmap.MAP_SHARED) for name in ("first", "second"))
                os.unlink("/dev/shm/first")
                move("n2")
                os.unlink("/dev/shm/second")
                both = used()
                libc.munmap(first, SIZE)
                move("n3")
                assert used() == both - SIZE // 4096
                libc.munmap(second, SIZE)
                assert used() == both - 2 * SIZE // 4096
                move("n1")
                """);
    }

    @SecondTier
    @Test
    void homecomingKeepsLocksOnFilesThatItMapsAgain() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                paths = "/tmp/grown", "/tmp/" + "long" * 60
                addresses = [locked_mapping(path, mmap.MAP_SHARED, SIZE // 2) for path in paths]
                descriptors = [os.open(path, os.O_RDONLY) for path in paths]
                for fd in descriptors:
                    fcntl.lockf(fd, fcntl.LOCK_SH)
                move("n2")
                grown = ctypes.c_void_p(libc.mremap(addresses[0], SIZE // 2, SIZE, 1))
                move("n1")
                assert ctypes.string_at(grown, SIZE) == b"x" * SIZE
                for path in paths:
                    assert path in open("/proc/self/maps").read()
                    assert fork_and_wait(lambda: libc.lockf(os.open(path, os.O_RDWR), os.F_TLOCK, 0) != 0) == 1
                    assert fork_and_wait(lambda: is_free(path)) == 0
                """);
    }
}
