package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.Vma;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the runtime out of a program that has replaced a deputy. A deputy is not traced, so its owner can make it
 * execute a setuid program. Root must not write into that program, or lend its descriptors to the body.
 */
public final class DeputyGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeputyGuard.class);

    private final int pid;
    private final ProcessMemoryFile file;

    /** Each execve(2) writes a new auxiliary vector, with new addresses and the rights of the program. */
    private final byte[] auxiliaryVector;

    /** Binds {@code memory} to the current program of a process, whose threads must be held. */
    public DeputyGuard(int pid, RemoteMemory memory) {
        this.pid = pid;
        auxiliaryVector = readVector();
        file = new ProcessMemoryFile(pid);
        memory.pinTo(file);
    }

    /** Returns a further access to the guarded memory, for another thread. */
    public RemoteMemory newAccess() {
        RemoteMemory memory = new RemoteMemory();
        memory.pinTo(file);
        return memory;
    }

    /** Returns whether the process is known to run the same program as before. */
    public boolean isIntact() {
        return auxiliaryVector.length > 0 && Arrays.equals(auxiliaryVector, readVector());
    }

    private byte[] readVector() {
        try {
            return ProcFs.bytes(pid, "auxv");
        } catch (IOException ended) {
            return new byte[0];
        }
    }

    /** Kills a held process that has lost its scratch region. A new program has no anonymous code at that address. */
    public static void requireScratch(int pid, long base) {
        try {
            if (ProcFs.mappings(pid).stream()
                    .noneMatch(v ->
                            v.overlaps(base, base + 1) && v.path().isEmpty() && (v.protection() & Vma.EXEC) != 0)) {
                throw kill(pid);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("reading the mappings of process " + pid, e);
        }
    }

    /** Kills a held process that has started another program. Returns the error that ends the work on this process. */
    static TraceeEnded kill(int pid) {
        LOG.warn(
                LogEvent.PROGRAM_LOST,
                "killing process {}: it started another program while it had to execute the daemon's code",
                pid);
        Signals.send(pid, SIGKILL);
        return new TraceeEnded(new WaitStatus(pid, SIGKILL));
    }

    @Override
    public void close() {
        file.close();
    }
}
