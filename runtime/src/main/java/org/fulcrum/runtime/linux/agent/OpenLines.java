package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.ICANON;
import static org.fulcrum.runtime.abi.FileControl.TCGETS;
import static org.fulcrum.runtime.abi.FileControl.TCSETS;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;

/**
 * Copies the input of a pseudoterminal whose line has no end yet. No call shows such input in the canonical mode
 * (termios(3)). Nobody else may use the terminal meanwhile. The arguments are descriptors of the runtime.
 */
public final class OpenLines {
    /** The size of struct termios. */
    public static final int MODES_BYTES = 36;

    private static final String ACTION = "copying the unread input of a terminal";
    private static final int LOCAL_MODES = 12;
    private static final int CONTROL_CHARACTERS = 17;

    private OpenLines() {}

    /** Returns the open line of a terminal without complete lines, and leaves the line there. */
    public static byte[] peek(int master, int slave) {
        ByteBuffer modes = modesOf(slave);
        if ((modes.getInt(LOCAL_MODES) & ICANON) == 0) {
            return new byte[0];
        }
        ByteBuffer line;
        RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, plain(modes, 0));
        try {
            line = struct(FileCalls.number(slave, FIONREAD));
            RUNTIME.require(ACTION, Nr.READ, slave, line, line.capacity());
        } finally {
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, modes);
        }
        byte[] bytes = head(line, line.capacity());
        put(master, slave, bytes);
        return bytes;
    }

    /** Types the start of a line, without an echo. */
    public static void put(int master, int slave, byte[] line) {
        if (line.length > 0) {
            ByteBuffer modes = modesOf(slave);
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, plain(modes, ICANON));
            RUNTIME.require(ACTION, Nr.WRITE, master, line, line.length);
            int unusedEvents = FileCalls.events(slave); // waits until the kernel has passed the bytes on
            RUNTIME.require(ACTION, Nr.IOCTL, slave, TCSETS, modes);
        }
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
