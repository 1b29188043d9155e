package org.fulcrum.runtime.linux.pages;

import java.io.IOException;
import java.lang.ref.Reference;
import java.util.Optional;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;

/**
 * A page that is soft-dirty until somebody else clears the bits of its process. The page is the ELF header of the
 * program, which the program itself cannot write. The runtime writes the bytes that are already there.
 */
record SoftDirtyCanary(int pid, long address) {
    private static final int ELF_MAGIC = 0x464c_457f;

    /** Makes the page soft-dirty. Returns empty if the process has no such page, or has ended. */
    static Optional<SoftDirtyCanary> plant(int pid) {
        NativeMemory start = new NativeMemory(Integer.BYTES);
        try (ProcessMemoryFile memory = new ProcessMemoryFile(pid)) {
            for (Vma v : ProcFs.mappings(pid)) {
                if (v.inode() != 0
                        && v.offset() == 0
                        && !v.shared()
                        && !v.writable()
                        && memory.copy(false, v.start(), start.address(), Integer.BYTES) > 0
                        && start.getInt(0) == ELF_MAGIC
                        && memory.copy(true, v.start(), start.address(), Integer.BYTES) > 0) {
                    return Optional.of(new SoftDirtyCanary(pid, v.start()));
                }
            }
            return Optional.empty();
        } catch (IOException | KernelException ended) {
            return Optional.empty();
        } finally {
            Reference.reachabilityFence(start);
        }
    }

    /** Returns whether the bit is gone, so that the bits of the other pages prove nothing. */
    boolean isCleared() {
        return (PagemapFile.wordsOf(pid, address, 1).get() & PagemapFile.SOFT_DIRTY) == 0;
    }
}
