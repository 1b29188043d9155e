package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;

/** A process whose memory is copied while it runs. Thread-safe. */
public interface RunningProcess {
    /** Returns the pid in this node's PID namespace. */
    int localPid();

    /**
     * Runs work while no thread of the process runs. The work may make the process execute calls.
     *
     * @return false, without the work, if the process has ended or does not stop in time
     * @throws IOException if the process can no longer move
     */
    boolean whileStopped(Consumer<StagedMemory.Calls> work) throws IOException;

    /** Takes the processors from the process while {@code wait} runs. */
    default void delay(Runnable wait) throws IOException {
        whileStopped(_ -> wait.run());
    }

    /** Opens the memory of the process. */
    default ProcessMemoryFile openMemory() {
        return new ProcessMemoryFile(localPid());
    }
}
