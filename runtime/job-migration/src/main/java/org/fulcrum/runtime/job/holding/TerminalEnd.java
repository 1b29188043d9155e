package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.OPOST;
import static org.fulcrum.runtime.abi.FileControl.TCGETS;
import static org.fulcrum.runtime.abi.FileControl.TCSETS;
import static org.fulcrum.runtime.abi.FileControl.TIOCGDEV;
import static org.fulcrum.runtime.abi.FileControl.TIOCGPKT;
import static org.fulcrum.runtime.abi.FileControl.TIOCGWINSZ;
import static org.fulcrum.runtime.abi.FileControl.TIOCPKT;
import static org.fulcrum.runtime.abi.FileControl.TIOCSWINSZ;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.family.NewSessions;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * An end of a pseudoterminal, with its struct termios and struct winsize. {@code Kinship} has its session.
 *
 * @param device device number of the slave at the old home
 * @param input only one of the slaves has it
 * @param output the bytes that the master has not read yet; only the master has them
 * @param hasPackets whether the master is in the packet mode
 */
@Numbered(5)
public record TerminalEnd(
        @Numbered(1) int device,
        @Numbered(2) boolean isMaster,
        @Numbered(3) byte[] modes,
        @Numbered(4) byte[] size,
        @Numbered(5) TerminalInput input,
        @Numbered(6) byte[] output,
        @Numbered(7) boolean hasPackets)
        implements Holding {
    private static final String ACTION = "copying the state of a terminal";
    private static final int WINSIZE_BYTES = 8;
    private static final int OUTPUT_MODES = 4;
    private static final int SLAVE_MAJOR = 136;
    private static final int MASTER_MAJOR = 5;
    private static final int MASTER_MINOR = 2;

    /** The kernel shows at most 4,095 unread bytes. If there are more, they might not fit back into the terminal. */
    private static final int MAX_UNREAD_BYTES = 4_000;

    /** Returns whether a device is a terminal, also after its hangup. */
    static boolean isTerminal(Description device) {
        return opensMaster(device)
                || device.status().major() == SLAVE_MAJOR
                || device.link().matches("/dev/(tty.*|console)");
    }

    static boolean opensMaster(Description end) {
        return end.status().major() == MASTER_MAJOR && end.status().minor() == MASTER_MINOR;
    }

    /** Returns the device number of the slave, also for /dev/tty; 0 after a hangup. */
    static int deviceOf(Description end) {
        return FileCalls.number(end.fd(), TIOCGDEV);
    }

    static TerminalEnd read(Description end, HoldingReader job) throws Unmovable {
        int device = deviceOf(end);
        Description master = job.masters().get(device);
        if (master == null || job.outsiders().shares(end) || hasOutsideSlave(master, job)) {
            throw Unmovable.shared();
        }
        boolean isMaster = opensMaster(end);
        // poll(2) waits for bytes that the kernel has not passed on yet.
        int unusedEvents = FileCalls.events(end.fd());
        int unread = FileCalls.number(end.fd(), FIONREAD);
        if (unread > MAX_UNREAD_BYTES) {
            throw new Unmovable(Obstacle.BUSY, "has too many unread bytes");
        }
        ByteBuffer modes = struct(TerminalInput.MODES_BYTES);
        ByteBuffer size = struct(WINSIZE_BYTES);
        RUNTIME.require(ACTION, Nr.IOCTL, end.fd(), TCGETS, modes);
        RUNTIME.require(ACTION, Nr.IOCTL, end.fd(), TIOCGWINSZ, size);
        boolean isFrozen = job.scope().isFrozen();
        boolean hasPackets = isMaster && FileCalls.number(end.fd(), TIOCGPKT) != 0;
        return new TerminalEnd(
                device,
                isMaster,
                head(modes, TerminalInput.MODES_BYTES),
                head(size, WINSIZE_BYTES),
                isFrozen && !isMaster && end.reads() && job.readsFirst(master)
                        ? TerminalInput.peek(master.fd())
                        : TerminalInput.NONE,
                isFrozen && isMaster && unread > 0
                        ? peekOutput(end.fd(), unread, head(modes, TerminalInput.MODES_BYTES), hasPackets)
                        : new byte[0],
                hasPackets);
    }

    private static boolean hasOutsideSlave(Description master, HoldingReader job) {
        try (DescriptorPool pool = new DescriptorPool()) {
            return !job.outsiders()
                    .holding(pool.add(NewSessions.openSlave(master.fd(), O_PATH)))
                    .isEmpty();
        }
    }

    /** No call shows the output without taking it. So it is written again. */
    private static byte[] peekOutput(int master, int bytes, byte[] modes, boolean hasPackets) throws Unmovable {
        try (DescriptorPool pool = new DescriptorPool()) {
            int slave = pool.add(NewSessions.openSlave(master, O_RDWR | O_NONBLOCK));
            if (RUNTIME.call(Nr.POLL, ints(slave, POLLOUT), 1, 0) != 1) {
                throw new Unmovable(Obstacle.BUSY, "has unread bytes");
            }
            ByteBuffer taken = struct(bytes);
            RUNTIME.call(Nr.IOCTL, master, TIOCPKT, ints(0));
            long count = RUNTIME.call(Nr.READ, master, taken, bytes);
            RUNTIME.call(Nr.IOCTL, master, TIOCPKT, ints(hasPackets ? 1 : 0));
            byte[] output = head(taken, (int) Kernel.check(count, ACTION));
            putOutput(new Channel(master, slave), output, modes);
            return output;
        }
    }

    private static void putOutput(Channel terminal, byte[] output, byte[] modes) {
        byte[] unconverted = modes.clone();
        unconverted[OUTPUT_MODES] &= ~OPOST;
        RUNTIME.require(ACTION, Nr.IOCTL, terminal.far(), TCSETS, unconverted);
        try {
            terminal.fill(output);
        } finally {
            RUNTIME.require(ACTION, Nr.IOCTL, terminal.far(), TCSETS, modes);
        }
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        UserAgent agent = job.agent();
        int master = job.sessions().master(device);
        // A master reports the end of its input only if a slave was open.
        int slave = job.own(NewSessions.openSlave(master, (isMaster ? O_RDWR : flags & O_ACCMODE) | O_NONBLOCK));
        if (job.takesFirst(master)) {
            RUNTIME.call(Nr.FCHOWN, slave, agent.user().uid(), -1);
            RUNTIME.require(ACTION, Nr.IOCTL, master, TCSETS, modes);
            RUNTIME.require(ACTION, Nr.IOCTL, master, TIOCSWINSZ, size);
        }
        input.type(master, slave);
        if (!isMaster) {
            return slave;
        }
        putOutput(new Channel(master, slave), output, modes);
        job.afterFiles(() -> RUNTIME.require(ACTION, Nr.IOCTL, master, TIOCPKT, ints(hasPackets ? 1 : 0)));
        return master;
    }
}
