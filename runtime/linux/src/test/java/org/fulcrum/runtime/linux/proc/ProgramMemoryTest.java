package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accesses three pages of this process. The tests change the protection of the middle page. */
class ProgramMemoryTest {
    private static final long PAGE = 4096;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;

    private final MappingQuery query =
            new MappingQuery((int) ProcessHandle.current().pid());
    private final ProgramMemory memory = new ProgramMemory(query);
    private final long pages = Kernel.call(Nr.MMAP, 0, 3 * PAGE, Vma.READ | Vma.WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);

    @AfterEach
    void release() {
        query.close();
        Kernel.call(Nr.MUNMAP, pages, 3 * PAGE);
    }

    private void protectMiddlePage(int protection) {
        assertEquals(0, Kernel.call(Nr.MPROTECT, pages + PAGE, PAGE, protection));
    }

    /** A closed query behaves like that of a kernel before 6.11. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rangeWithAProtectedPageIsNotWritable(boolean withoutQuery) {
        if (withoutQuery) {
            query.close();
        }
        assertTrue(memory.isWritable(pages, 3 * PAGE));
        protectMiddlePage(Vma.READ);
        assertTrue(memory.isWritable(pages + 1, PAGE - 1));
        assertFalse(memory.isWritable(pages + 1, PAGE));
        assertFalse(memory.isWritable(pages + 2 * PAGE - 1, 2));
        protectMiddlePage(0);
        assertFalse(memory.isWritable(pages, 3 * PAGE));
    }

    @Test
    void readOnlyPageInsideARangeIsFoundIfTheKernelAnswersQueries() {
        protectMiddlePage(Vma.READ);
        boolean unanswered = query.ask(pages, 1) == MappingQuery.Answer.UNKNOWN;
        assertEquals(unanswered, memory.isWritable(pages, 3 * PAGE));
    }

    @Test
    void writeOnlyPageCanBeReadButAPageWithoutAccessCannot() {
        NativeMemory word = new NativeMemory(Long.BYTES);
        word.putLong(0, -42);
        protectMiddlePage(Vma.WRITE);
        assertEquals(0, memory.write(pages + PAGE - 4, word.address(), Long.BYTES));
        word.putLong(0, 0);
        assertEquals(0, memory.read(pages + PAGE - 4, word.address(), Long.BYTES));
        assertEquals(-42, word.getLong(0));
        assertTrue(memory.isWritable(pages + PAGE, 1));
        protectMiddlePage(0);
        assertEquals(-Errno.EFAULT, memory.read(pages + PAGE - 4, word.address(), Long.BYTES));
    }
}
