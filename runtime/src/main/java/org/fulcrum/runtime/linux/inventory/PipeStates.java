package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.F_GETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.TCGETS;
import static org.fulcrum.runtime.abi.FileControl.TIOCGPTN;
import static org.fulcrum.runtime.abi.FileControl.TIOCGSID;
import static org.fulcrum.runtime.abi.FileControl.TIOCGWINSZ;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.PollEvents.POLLERR;
import static org.fulcrum.runtime.abi.PollEvents.POLLHUP;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.OpenLines;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.OpenFile;

/** Reads the pipes and pseudoterminals of a job, without taking bytes from them. */
final class PipeStates {

    private static final int WINSIZE_BYTES = 8;
    private static final int SLAVE_MAJOR = 136;
    private static final int MASTER_MAJOR = 5;
    private static final int MASTER_MINOR = 2;

    private final Map<String, List<Description>> endsByPipe;
    private final Map<Integer, Description> masters;
    private final Set<Integer> readTerminals = new HashSet<>();
    private final boolean isFrozen;
    private final Outsiders outsiders;

    PipeStates(List<Description> all, Outsiders outsiders, boolean isFrozen) {
        this.isFrozen = isFrozen;
        this.outsiders = outsiders;
        endsByPipe =
                all.stream().collect(Collectors.groupingBy(end -> end.status().key()));
        masters = all.stream()
                .filter(PipeStates::isMaster)
                .collect(Collectors.toMap(PipeStates::terminalNumber, master -> master, (first, _) -> first));
    }

    OpenFile.PipeEnd pipe(Description end) throws Unmovable {
        List<Description> ends = endsByPipe.getOrDefault(end.status().key(), List.of());
        Optional<Description> reader = ends.stream().filter(Description::reads).findFirst();
        boolean hasBothEnds = reader.isPresent() && ends.stream().anyMatch(Description::writes);
        // poll(2) also finds an end whose process this node cannot see.
        boolean otherEndIsOpen = (FileCalls.events(end.fd()) & (POLLHUP | POLLERR)) == 0;
        boolean hasName = end.link().startsWith("/") && end.status().links() > 0;
        boolean awaitsWriter = hasName && !hasBothEnds && otherEndIsOpen && end.reads();
        if (!hasBothEnds && otherEndIsOpen && !awaitsWriter
                || !outsiders.holding(end.fd()).isEmpty()) {
            throw Unmovable.shared();
        }
        if ((end.flags() & O_DIRECT) != 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a pipe for packets");
        }
        int capacity = (int) Kernel.call(Nr.FCNTL, end.fd(), F_GETPIPE_SZ);
        byte[] queued = reader.equals(Optional.of(end)) ? FileCalls.peek(end.fd()) : new byte[0];
        return new OpenFile.PipeEnd(end.status().key(), hasName ? end.link() : "", capacity, queued, awaitsWriter);
    }

    /** Returns whether a device is a terminal, also after its hangup. */
    static boolean isTerminal(Description device) {
        return isMaster(device)
                || device.status().major() == SLAVE_MAJOR
                || device.link().matches("/dev/(tty.*|console)");
    }

    private static boolean isMaster(Description end) {
        return end.status().major() == MASTER_MAJOR && end.status().minor() == MASTER_MINOR;
    }

    private static int terminalNumber(Description end) {
        return isMaster(end)
                ? FileCalls.number(end.fd(), TIOCGPTN)
                : end.status().minor();
    }

    OpenFile.TerminalEnd terminal(Description end) throws Unmovable {
        int number = terminalNumber(end);
        boolean hasMaster = isMaster(end) || end.status().major() == SLAVE_MAJOR && masters.containsKey(number);
        if (!hasMaster
                || outsiders.shares(end)
                || !outsiders.named("/dev/pts/" + number).isEmpty()) {
            throw Unmovable.shared();
        }
        if (isMaster(end) && FileCalls.number(end.fd(), TIOCGSID) != 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a terminal that controls a session, as in tmux or script");
        }
        // poll(2) waits for bytes that the kernel has not passed on yet.
        if ((FileCalls.events(end.fd()) & POLLIN) != 0 && FileCalls.number(end.fd(), FIONREAD) > 0) {
            throw new Unmovable(Obstacle.BUSY, "has unread bytes");
        }
        ByteBuffer modes = struct(OpenLines.MODES_BYTES);
        ByteBuffer size = struct(WINSIZE_BYTES);
        RUNTIME.require("reading the modes of a terminal", Nr.IOCTL, end.fd(), TCGETS, modes);
        RUNTIME.require("reading the size of a terminal", Nr.IOCTL, end.fd(), TIOCGWINSZ, size);
        Description master = masters.get(number);
        // A complete line has no bytes if it only marks the end of the input.
        if (!isMaster(end) && (FileCalls.events(end.fd()) & (POLLIN | POLLHUP)) == POLLIN) {
            throw new Unmovable(Obstacle.BUSY, "has an unread end of input");
        }
        byte[] openLine = isFrozen && master != null && !isMaster(end) && end.reads() && readTerminals.add(number)
                ? OpenLines.peek(master.fd(), end.fd())
                : new byte[0];
        return new OpenFile.TerminalEnd(
                number, isMaster(end), head(modes, OpenLines.MODES_BYTES), head(size, WINSIZE_BYTES), openLine);
    }
}
