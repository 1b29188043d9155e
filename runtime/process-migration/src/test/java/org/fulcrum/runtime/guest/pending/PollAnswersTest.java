package org.fulcrum.runtime.guest.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.junit.jupiter.api.Test;

/** Writes the results of a poll into an array of struct pollfd in this process. */
class PollAnswersTest {
    private static final int ELEMENTS = 100;
    private static final int BYTES = 8 * ELEMENTS;
    private static final int POLLIN = 1;
    private static final int POLLOUT = 4;

    private final PollAnswers answers =
            new PollAnswers(new ProgramMemory((int) ProcessHandle.current().pid()));

    @Test
    void fieldsChangedByAnotherThreadStayUnchanged() {
        NativeMemory array = new NativeMemory(BYTES);
        NativeMemory results = new NativeMemory(BYTES);
        for (int i = 0; i < ELEMENTS; i++) {
            results.putInt(8L * i, i);
            results.putShort(8L * i + 4, POLLIN);
            results.putShort(8L * i + 6, i % 2 == 0 ? POLLIN : 0);
            array.putInt(8L * i, -i);
            array.putShort(8L * i + 4, POLLOUT);
            array.putShort(8L * i + 6, POLLOUT);
        }
        assertEquals(0, answers.write(array.address(), results.address(), BYTES));
        for (int i = 0; i < ELEMENTS; i++) {
            assertEquals(-i, array.getInt(8L * i));
            assertEquals(POLLOUT, array.getShort(8L * i + 4));
            assertEquals(i % 2 == 0 ? POLLIN : 0, array.getShort(8L * i + 6));
        }
    }

    @Test
    void writingToMissingArrayReturnsEfault() {
        NativeMemory results = new NativeMemory(BYTES);
        assertTrue(answers.write(8, results.address(), BYTES) == -Errno.EFAULT);
    }
}
