package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.FileControl.FD_CLOEXEC;
import static org.fulcrum.runtime.abi.FileControl.F_SETFD;
import static org.fulcrum.runtime.abi.FileControl.TIOCGDEV;
import static org.fulcrum.runtime.abi.FileControl.TIOCGPTPEER;
import static org.fulcrum.runtime.abi.FileControl.TIOCNOTTY;
import static org.fulcrum.runtime.abi.FileControl.TIOCSCTTY;
import static org.fulcrum.runtime.abi.FileControl.TIOCSPGRP;
import static org.fulcrum.runtime.abi.FileControl.TIOCSPTLCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_BIND;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOEXEC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGWINCH;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.Signals;

/**
 * Creates the sessions of a new job, and its pseudoterminals. A process gets its controlling terminal only from its
 * parent, so the leader of a session must have the terminal before its first child.
 */
public final class NewSessions implements AutoCloseable {
    private static final String ACTION = "creating a terminal";

    private static final String MULTIPLEXER = "/dev/ptmx";

    private final Agent keeper;
    private final DescriptorPool pool = new DescriptorPool();
    private final Map<Integer, Integer> mastersByDevice = new HashMap<>();
    private final Map<Integer, Integer> terminalsBySession = new HashMap<>();
    private boolean hasOwnTerminals;

    /** The keeper must have a mount namespace of its own. */
    NewSessions(Agent keeper) {
        this.keeper = keeper;
    }

    /** Lets a new process found its session, if it is a leader. */
    public void lead(Agent agent, Kinship process) {
        if (process.session() != process.pid()) {
            return;
        }
        agent.require("setsid", Nr.SETSID);
        if (process.terminal() != 0) {
            int slave = pool.add(openSlave(master(process.terminal()), O_RDWR));
            agent.require(ACTION, Nr.IOCTL, agent.give(slave), TIOCSCTTY, 0);
            terminalsBySession.put(process.session(), process.terminal());
        }
    }

    /**
     * Returns the runtime's descriptor for the master of a terminal. The kernel gives a new terminal the lowest free
     * number, so all lower ones exist until this object is closed.
     */
    public int master(int device) {
        mountTerminals();
        while (!mastersByDevice.containsKey(device)) {
            int fd = pool.add(keeper.take(keeper.require(ACTION, Nr.OPEN, MULTIPLEXER, O_RDWR | O_NOCTTY)));
            RUNTIME.require(ACTION, Nr.IOCTL, fd, TIOCSPTLCK, ints(0));
            mastersByDevice.put(FileCalls.number(fd, TIOCGDEV), fd);
        }
        return mastersByDevice.get(device);
    }

    /**
     * Programs remember the names of their terminals. In its own /dev/pts, a job finds all these names free. The call
     * may be repeated.
     */
    public void mountTerminals() {
        if (hasOwnTerminals) {
            return;
        }
        hasOwnTerminals = true;
        String action = "giving the job its own /dev/pts";
        keeper.require(action, Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
        keeper.require(
                action, Nr.MOUNT, "devpts", "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "gid=5,mode=620,ptmxmode=666");
        if (!FileStatus.of(keeper, MULTIPLEXER)
                .map(FileStatus::device)
                .equals(FileStatus.of(keeper, "/dev").map(FileStatus::device))) { // a mount of the node's own
            keeper.require(action, Nr.MOUNT, "/dev/pts/ptmx", MULTIPLEXER, 0, MS_BIND);
        }
    }

    /** Opens the slave of a master that the runtime has open. */
    public static int openSlave(int master, int flags) {
        // The kernel would keep O_CLOEXEC among the flags of the open file.
        int fd = RUNTIME.require("opening a terminal", Nr.IOCTL, master, TIOCGPTPEER, flags | O_NOCTTY);
        RUNTIME.call(Nr.FCNTL, fd, F_SETFD, FD_CLOEXEC);
        return fd;
    }

    /** Gives a living process its relation to the terminal of its session. The terminal must have its size. */
    public void complete(Agent agent, Kinship process) {
        Integer master = mastersByDevice.get(terminalsBySession.getOrDefault(process.session(), 0));
        if (master == null) {
            return;
        }
        int slave = agent.give(pool.add(openSlave(master, O_RDWR)));
        if (process.terminal() == 0) {
            agent.require("leaving a terminal", Nr.IOCTL, slave, TIOCNOTTY);
        } else if (process.isInForeground()) {
            agent.call(Nr.IOCTL, slave, TIOCSPGRP, ints((int) agent.call(Nr.GETPGID, 0)));
        }
        agent.call(Nr.CLOSE, slave);
        // The kernel has reported the size as a change.
        agent.call(Nr.RT_SIGTIMEDWAIT, longs(Signals.bit(SIGWINCH)), 0, longs(0, 0), Long.BYTES);
    }

    @Override
    public void close() {
        pool.close();
    }
}
