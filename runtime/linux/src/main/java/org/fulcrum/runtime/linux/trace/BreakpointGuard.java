package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.SignalNumbers.SA_RESTORER;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTRAP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIG_IGN;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * Protects a program from the breakpoint (int3) at the end of a batch of injected calls. Normally the tracer catches
 * this trap. If the tracer's runtime ended first, the trap would kill the program.
 *
 * <p>The scratch region is memory that the runtime maps into the program for injected calls. It contains the parasite,
 * which is code of the runtime. While the scratch region exists, a handler of the parasite replaces the program's own
 * action for SIGTRAP. Confined to the tracer thread.
 */
public final class BreakpointGuard {
    private static final int OFFSET_IN_TABLE = ProcessImage.SIGACTION_BYTES * (SIGTRAP - 1);

    private final TracedProcess process;
    private final long scratch;

    /** Creates the guard of a process that has a scratch region. */
    public BreakpointGuard(TracedProcess process) {
        this.process = process;
        scratch = process.injection().scratch();
    }

    /** Installs the parasite's handler for SIGTRAP, and saves the program's own action in the scratch region. */
    public void install() {
        ByteBuffer action = ByteBuffer.allocate(ProcessImage.SIGACTION_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        action.putLong(scratch + ParasiteLayout.TRAP)
                .putLong(SA_RESTORER)
                .putLong(scratch + ParasiteLayout.RESTORE)
                .putLong(0);
        setAction(action.array(), scratch + ParasiteLayout.SAVED_TRAP_ACTION);
    }

    /**
     * Writes the program's own action for SIGTRAP into a table of signal actions. That table was read while the
     * parasite's handler was installed.
     */
    public void writeOwnAction(byte[] signalActions) {
        System.arraycopy(savedAction(), 0, signalActions, OFFSET_IN_TABLE, ProcessImage.SIGACTION_BYTES);
    }

    /**
     * Restores the action for SIGTRAP from a table of signal actions. At home, this is the last step before the scratch
     * region is unmapped.
     */
    public void remove(byte[] signalActions) {
        byte[] own = new byte[ProcessImage.SIGACTION_BYTES];
        System.arraycopy(signalActions, OFFSET_IN_TABLE, own, 0, own.length);
        setAction(own, 0);
    }

    /** Restores the saved action for SIGTRAP, if the parasite's handler is installed. */
    public void remove() {
        Injection.Payload payload = process.injection().new Payload();
        long now = payload.reserve(ProcessImage.SIGACTION_BYTES);
        payload.write();
        process.callOrThrow(process.leader(), "reading the action for SIGTRAP", Nr.RT_SIGACTION, SIGTRAP, 0, now, 8);
        long handler = ByteBuffer.wrap(process.memory().read(process.pid(), now, 8))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong();
        if (handler == scratch + ParasiteLayout.TRAP) {
            setAction(savedAction(), 0);
        }
    }

    /**
     * Runs work that ends with a trap in a body, which has no guard. If the program ignores SIGTRAP, the kernel resets
     * the action at each trap (kernel/signal.c, force_sig_info_to_task). This method then sets it again.
     */
    static <T> T keepIgnoredSignal(TracedProcess body, Supplier<T> work) {
        if ((ProcFs.statusMask(body.pid(), "SigIgn") & Signals.bit(SIGTRAP)) == 0) {
            return work.get();
        }
        try {
            T result = work.get();
            new BreakpointGuard(body).ignoreSignal();
            return result;
        } catch (KernelException failed) {
            new BreakpointGuard(body).ignoreSignal();
            throw failed;
        }
    }

    /** Uses no payload, because the payload may contain the results of a batch. */
    private void ignoreSignal() {
        long at = scratch + ParasiteLayout.SAVED_TRAP_ACTION;
        process.callOrThrow(process.courier(), "reading the action for SIGTRAP", Nr.RT_SIGACTION, SIGTRAP, 0, at, 8);
        byte[] handler = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(SIG_IGN)
                .array();
        process.memory().write(process.pid(), at, handler);
        process.callOrThrow(process.courier(), "ignoring SIGTRAP", Nr.RT_SIGACTION, SIGTRAP, at, 0, 8);
    }

    private byte[] savedAction() {
        return process.memory()
                .read(process.pid(), scratch + ParasiteLayout.SAVED_TRAP_ACTION, ProcessImage.SIGACTION_BYTES);
    }

    private void setAction(byte[] action, long former) {
        Injection.Payload payload = process.injection().new Payload();
        long at = payload.add(action);
        payload.write();
        process.callOrThrow(
                process.leader(), "setting the action for SIGTRAP", Nr.RT_SIGACTION, SIGTRAP, at, former, 8);
    }
}
