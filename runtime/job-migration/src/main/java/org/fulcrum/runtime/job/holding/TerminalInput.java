package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.EXTPROC;
import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.ICANON;
import static org.fulcrum.runtime.abi.FileControl.IEXTEN;
import static org.fulcrum.runtime.abi.FileControl.TCGETS;
import static org.fulcrum.runtime.abi.FileControl.TCSETS;
import static org.fulcrum.runtime.abi.FileControl.VEOF;
import static org.fulcrum.runtime.abi.FileControl.VLNEXT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.family.NewSessions;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The unread input of a pseudoterminal. No call shows it without taking it, so it is typed again. Nobody else may use
 * the terminal meanwhile.
 *
 * @param lines the results of read(2) in the canonical mode (termios(3)); an empty one is the end of the input
 * @param rest the line that has no end yet; in other modes, all bytes
 */
public record TerminalInput(
        @Numbered(1) List<byte[]> lines, @Numbered(2) byte[] rest) {
    static final TerminalInput NONE = new TerminalInput(List.of(), new byte[0]);

    /** The size of struct termios. */
    static final int MODES_BYTES = 36;

    private static final String ACTION = "copying the unread input of a terminal";
    private static final int BUFFER_BYTES = 4_096;
    private static final int LOCAL_MODES = 12;
    private static final int CONTROL_CHARACTERS = 17;
    private static final byte END_OF_INPUT = 4;
    private static final byte LITERAL = 22;
    private static final int MAX_POLLS = 1_000;

    /** Returns the input, and leaves it there. The argument is a descriptor of the runtime. */
    static TerminalInput peek(int master) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int slave = pool.add(NewSessions.openSlave(master, O_RDWR | O_NONBLOCK));
            ByteBuffer modes = modesOf(slave);
            ByteBuffer buffer = struct(BUFFER_BYTES);
            List<byte[]> lines = new ArrayList<>();
            for (long got; isCanonical(modes) && (got = RUNTIME.call(Nr.READ, slave, buffer, BUFFER_BYTES)) >= 0; ) {
                lines.add(head(buffer, (int) got));
            }
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, plain(modes, 0));
            long got = RUNTIME.call(Nr.READ, slave, buffer, BUFFER_BYTES);
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, modes);
            TerminalInput input = new TerminalInput(lines, head(buffer, (int) Math.max(0, got)));
            input.type(master, slave);
            return input;
        }
    }

    /** Types this input, without an echo. */
    void type(int master, int slave) {
        if (lines.isEmpty() && rest.length == 0) {
            return;
        }
        ByteBuffer modes = modesOf(slave);
        boolean isCanonical = isCanonical(modes);
        RUNTIME.require(
                ACTION,
                Nr.IOCTL,
                slave,
                TCSETS,
                isCanonical
                        ? plain(modes, ICANON | IEXTEN)
                                .put(CONTROL_CHARACTERS + VEOF, END_OF_INPUT)
                                .put(CONTROL_CHARACTERS + VLNEXT, LITERAL)
                        : plain(modes, 0));
        try {
            new Channel(slave, master).fill(isCanonical ? keys() : rest);
            awaitBytes(
                    slave,
                    isCanonical ? lines.stream().mapToInt(line -> line.length).sum() : rest.length);
        } finally {
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, modes);
        }
    }

    private byte[] keys() {
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        for (byte[] line : lines) {
            boolean hasNewline = line.length > 0 && line[line.length - 1] == '\n';
            addLiterally(line, line.length - (hasNewline ? 1 : 0), keys);
            keys.write(hasNewline ? '\n' : END_OF_INPUT);
        }
        addLiterally(rest, rest.length, keys);
        return keys.toByteArray();
    }

    private static void addLiterally(byte[] bytes, int count, ByteArrayOutputStream keys) {
        for (int i = 0; i < count; i++) {
            keys.write(LITERAL);
            keys.write(bytes[i]);
        }
    }

    /** The kernel passes typed bytes on in the background. poll(2) waits for that only while it finds no input. */
    private static void awaitBytes(int slave, int bytes) {
        int unusedEvents = FileCalls.events(slave);
        for (int i = 0; i < MAX_POLLS && FileCalls.number(slave, FIONREAD) < bytes; i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private static boolean isCanonical(ByteBuffer modes) {
        return (modes.getInt(LOCAL_MODES) & (ICANON | EXTPROC)) == ICANON;
    }

    private static ByteBuffer modesOf(int terminal) {
        ByteBuffer modes = struct(MODES_BYTES);
        RUNTIME.require(ACTION, Nr.IOCTL, terminal, TCGETS, modes);
        return modes;
    }

    /** Returns modes in which no character has a special meaning. */
    private static ByteBuffer plain(ByteBuffer modes, int localModes) {
        return struct(MODES_BYTES)
                .put(0, modes, 0, CONTROL_CHARACTERS)
                .putInt(0, 0)
                .putInt(LOCAL_MODES, localModes);
    }
}
