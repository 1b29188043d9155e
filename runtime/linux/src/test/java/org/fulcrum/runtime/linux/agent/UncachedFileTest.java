package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_DONTNEED;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UncachedFileTest {
    enum DirectIo {
        ANY,
        ALIGNED,
        NONE
    }

    /** A file system with one file. Records the calls that affect the page cache. */
    private static final class FakeFileSystem implements SystemCalls {
        private final long magic;
        private final DirectIo support;
        private final List<String> steps = new ArrayList<>();
        private boolean isDirect;

        FakeFileSystem(long magic, DirectIo support) {
            this.magic = magic;
            this.support = support;
        }

        @Override
        public long call(int nr, Object... arguments) {
            if (nr == Nr.FSTATFS) {
                ((ByteBuffer) arguments[1]).putLong(0, magic);
            } else if (nr == Nr.FCNTL && arguments[1].equals(F_SETFL)) {
                boolean wantsDirect = (((Number) arguments[2]).intValue() & O_DIRECT) != 0;
                if (wantsDirect && support == DirectIo.NONE) {
                    return -Errno.EINVAL;
                }
                isDirect = wantsDirect;
            } else if ((nr == Nr.READ || nr == Nr.PREAD64) && isDirect && support == DirectIo.ALIGNED) {
                return -Errno.EINVAL;
            } else if (nr == Nr.READ) {
                steps.add(isDirect ? "direct" : "cached");
            } else if (nr == Nr.FADVISE64 && arguments[3].equals(POSIX_FADV_DONTNEED)) {
                steps.add("drop");
            } else if (nr == Nr.CLOSE) {
                steps.add("close");
            }
            return 0;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0xef53, ALIGNED, cached close",
        "0x6969, ANY, direct close",
        "0x65735546, ALIGNED, drop cached drop close",
        "0x65735546, NONE, drop cached drop close"
    })
    void readAvoidsOnlyACacheThatMayBeStale(long magic, DirectIo support, String steps) {
        FakeFileSystem system = new FakeFileSystem(magic, support);

        ByteBuffer unusedStart = UncachedFile.readStart(system, "/file", 0, 28);

        assertEquals(steps, String.join(" ", system.steps));
    }
}
