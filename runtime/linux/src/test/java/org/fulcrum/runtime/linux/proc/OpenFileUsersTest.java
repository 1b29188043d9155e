package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OpenFileUsersTest {
    /** Only the second thread of the child has the descriptor {@code shared}. The child lacks {@code own}. */
    private static final String PROGRAM = """
            import ctypes, os, threading
            CLONE_FILES = 0x400
            shared, own = os.open("/dev/null", os.O_RDONLY), os.open("/dev/null", os.O_RDONLY)
            if os.fork() == 0:
                os.close(own)
                has_table = threading.Event()
                def keep():
                    if ctypes.CDLL(None).unshare(CLONE_FILES) != 0: os._exit(1)
                    has_table.set()
                    os.read(0, 1)
                threading.Thread(target=keep).start()
                has_table.wait()
                os.close(shared)
                print(os.getpid(), shared, own, flush=True)
            else:
                os.wait()
            """;

    @Test
    void fileIsFoundInAThreadOtherThanTheFirst() throws IOException {
        Process parent = new ProcessBuilder("/usr/bin/python3", "-c", PROGRAM).start();
        try {
            List<Integer> numbers = Stream.of(parent.inputReader().readLine().split(" "))
                    .map(Integer::valueOf)
                    .toList();
            int child = numbers.getFirst();
            assertTrue(OpenFileUsers.mayShare((int) parent.pid(), numbers.get(1), child));
            assertFalse(OpenFileUsers.mayShare((int) parent.pid(), numbers.get(2), child));
        } finally {
            parent.getOutputStream().close();
        }
    }
}
