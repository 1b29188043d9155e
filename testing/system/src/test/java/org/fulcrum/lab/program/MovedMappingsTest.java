package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that mappings keep their contents, their files and their guard pages in moves. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.linux")
@Tag("runtime.move")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedMappingsTest {
    /** Maps three pages of a file that has two. Only the home node has the file, because each node has its own /tmp. */
    private static final String MAPPING = """
            PAGE = mmap.PAGESIZE
            directory = tempfile.TemporaryDirectory(dir="/tmp")
            path = directory.name + "/data"
            with open(path, "wb") as file:
                file.write(b"a" * 2 * PAGE)
            libc.mmap.restype = ctypes.c_void_p
            def map_file(protection, flags):
                with open(path, "rb") as file:
                    start = libc.mmap(None, 3 * PAGE, protection, flags, file.fileno(), 0)
                return (ctypes.c_char * PAGE).from_address(start)
            def write_file(name, flags=0):
                descriptor = os.open(name, os.O_WRONLY | flags)
                os.write(descriptor, b"b")
                os.close(descriptor)
            """;

    private final Lab lab;

    MovedMappingsTest(Lab lab) {
        this.lab = lab;
    }

    @ParameterizedTest
    @ValueSource(strings = {"MAP_SHARED", "MAP_PRIVATE"})
    void fileThatHostsLackKeepsItsContentsAfterPagesAreDropped(String kind) throws Exception {
        SelfMovingScript.run(lab, MAPPING + """
                page = map_file(mmap.PROT_READ, mmap.%s)
                for node in "n2", "n3", "n1":
                    move(node)
                    assert libc.madvise(page, PAGE, mmap.MADV_DONTNEED) == 0
                    assert page[0] == b"a", node
                write_file(path)
                assert page[0] == b"b"
                """.formatted(kind));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void writtenPageOfPrivateMappingIsKept(String writingNode) throws Exception {
        SelfMovingScript.run(lab, MAPPING + """
                page = map_file(mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_PRIVATE)
                for node in "n1", "n2", "n3":
                    if node != "n1":
                        move(node)
                    if node == "%s":
                        page[0] = b"c"
                move("n1")
                assert page[:2] == b"ca"
                """.formatted(writingNode));
    }

    /** The pages lie far apart. mremap(2) fails with EFAULT if a move has split the mapping. */
    @ParameterizedTest
    @CsvSource({"16, 1, -1", "16, 0, -1", "2048, 0, -1", "16, 1, file.fileno()"})
    void unwritableMappingWithPagesCanBeResized(int mebibytes, int protection, String descriptor) throws Exception {
        SelfMovingScript.run(lab, """
                size, protection, MREMAP_MAYMOVE, MAP_NORESERVE = %d << 20, %d, 1, 0x4000
                libc.mmap.restype = libc.mremap.restype = ctypes.c_long
                offsets = range(2 << 20, size, size // 4)
                with tempfile.NamedTemporaryFile(dir="/var/tmp") as file:
                    file.truncate(2 * size)
                    descriptor = %s
                    flags = mmap.MAP_PRIVATE | (mmap.MAP_ANONYMOUS | MAP_NORESERVE if descriptor < 0 else 0)
                    start = libc.mmap(None, ctypes.c_long(size), mmap.PROT_READ | mmap.PROT_WRITE, flags, descriptor, 0)
                    libc.madvise(ctypes.c_long(start), ctypes.c_long(size), mmap.MADV_NOHUGEPAGE)
                    for offset in offsets:
                        ctypes.memset(start + offset, 7, 1)
                    assert libc.mprotect(ctypes.c_long(start), ctypes.c_long(size), protection) == 0
                    for node in "n2", "n3", "n1":
                        move(node)
                        start = libc.mremap(
                            ctypes.c_long(start), ctypes.c_long(size), ctypes.c_long(size + 4096), MREMAP_MAYMOVE)
                        assert start > 0, node
                        size += 4096
                    assert libc.mprotect(ctypes.c_long(start), ctypes.c_long(size), mmap.PROT_READ) == 0
                    assert all(ctypes.string_at(start + offset, 1) == b"\\7" for offset in offsets)
                """.formatted(mebibytes, protection, descriptor));
    }

    @Test
    void mappingOfDeletedFileShowsWritesThroughAnotherName() throws Exception {
        SelfMovingScript.run(lab, MAPPING + """
                page = map_file(mmap.PROT_READ, mmap.MAP_SHARED)
                os.link(path, path + ".link")
                os.unlink(path)
                move("n2")
                write_file(path + ".link")
                assert page[0] == b"b"
                """);
    }

    @Test
    void programOpensItsMappedFileForWritingWithoutBlocking() throws Exception {
        SelfMovingScript.run(lab, MAPPING + """
                page = map_file(mmap.PROT_READ, mmap.MAP_SHARED)
                move("n2")
                write_file(path, os.O_NONBLOCK)
                assert page[0] == b"b"
                """);
    }

    /** Kernels before 6.10 lack mseal(2). There the page is only read-only. */
    @Test
    void sealedPageThatWasWrittenIsKept() throws Exception {
        SelfMovingScript.run(lab, MAPPING + """
                MSEAL = 462
                page = map_file(mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_PRIVATE)
                page[0] = b"c"
                libc.mprotect(page, PAGE, mmap.PROT_READ)
                libc.syscall(MSEAL, page, ctypes.c_long(PAGE), ctypes.c_long(0))
                for node in "n2", "n1", "n2", "n1":
                    move(node)
                    assert page[:2] == b"ca", node
                """);
    }

    /** Kernels before 6.15 refuse guard pages in shared memory. There the page must stay readable. */
    @Test
    void guardPageInSharedMemoryIsKept() throws Exception {
        SelfMovingScript.run(lab, """
                PAGE, MADV_GUARD_INSTALL = mmap.PAGESIZE, 102
                memory = mmap.mmap(-1, 3 * PAGE)
                memory.write(b"a" * 3 * PAGE)
                middle = ctypes.byref(ctypes.c_char.from_buffer(memory, PAGE))
                guarded = libc.madvise(middle, PAGE, MADV_GUARD_INSTALL) == 0
                pipe = os.pipe()[1]
                for node in "n2", "n3", "n1":
                    move(node)
                    assert libc.write(pipe, middle, 1) == (-1 if guarded else 1), node
                    assert memory[0] == memory[-1] == ord("a"), node
                """);
    }
}
