package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * Accesses the memory of a process with the rights that the kernel has during a system call of this process. Each
 * thread needs its own instance.
 */
public final class ProgramMemory {

    private final int pid;
    private final @Nullable MappingQuery mappings;
    private final RemoteMemory memory = new RemoteMemory();
    private final NativeMemory testByte = new NativeMemory(1);

    /** Creates the access to a process without a query. {@link #isWritable} then always tests by writing. */
    public ProgramMemory(int pid) {
        this.pid = pid;
        mappings = null;
    }

    /** Creates the access to the process that a query concerns. Several instances may share the query. */
    public ProgramMemory(MappingQuery mappings) {
        this.mappings = mappings;
        pid = mappings.pid();
    }

    /** Reads bytes of the process into native memory of this runtime. Returns 0 or a negative errno. */
    public long read(long address, long to, long length) {
        long failed = memory.readTo(pid, address, to, length);
        return failed == -Errno.EFAULT ? readWriteOnly(address, to, length) : failed;
    }

    /**
     * Reads a range that includes a mapping with PROT_WRITE but without PROT_READ. The processor reads such pages, but
     * process_vm_readv(2) refuses them.
     */
    private long readWriteOnly(long address, long to, long length) {
        try {
            if (!isAccessibleAndWriteOnly(address, length)) {
                return -Errno.EFAULT;
            }
            try (ProcessMemoryFile file = new ProcessMemoryFile(pid)) {
                return file.copy(false, address, to, length) == length ? 0 : -Errno.EFAULT;
            }
        } catch (IOException | KernelException processEnded) {
            return -Errno.ESRCH;
        }
    }

    private boolean isAccessibleAndWriteOnly(long address, long length) throws IOException {
        long at = address;
        boolean writeOnly = false;
        for (Vma vma : ProcFs.mappings(pid)) {
            int rights = vma.protection() & (Vma.READ | Vma.WRITE);
            if (at < address + length && vma.start() <= at && at < vma.end() && rights != 0) {
                writeOnly |= rights == Vma.WRITE;
                at = vma.end();
            }
        }
        return writeOnly && at >= address + length;
    }

    /** Writes native memory of this runtime into the process. Returns 0 or a negative errno. */
    public long write(long address, long from, long length) {
        return memory.writeFrom(pid, address, from, length);
    }

    /** Returns whether the process can read a byte. */
    public boolean isReadable(long address) {
        return read(address, testByte.address(), 1) == 0;
    }

    /**
     * Returns whether the process can write all bytes of a range. A range that is longer than 1 byte may count as not
     * writable if it lacks PROT_READ.
     */
    public boolean isWritable(long address, long length) {
        MappingQuery.Answer answer = mappings == null ? MappingQuery.Answer.UNKNOWN : mappings.ask(address, length);
        boolean permitted = switch (answer) {
            case WRITABLE -> true;
            case NOT_WRITABLE -> false;
            case UNKNOWN -> areOuterPagesWritable(address, length);
        };
        // A writable mapping can contain guard pages, or pages beyond the end of its file.
        return permitted && (length == 1 ? isReadable(address) : memory.canReadEachPage(pid, address, length));
    }

    /**
     * Tests the first and the last page of a range by writing. The pages between them are not tested, because each test
     * could overwrite a byte that another thread has just written.
     */
    private boolean areOuterPagesWritable(long address, long length) {
        long lastPage = address + length - 1 & -PAGE_BYTES;
        return rewriteByte(address) && (lastPage <= address || rewriteByte(lastPage));
    }

    private boolean rewriteByte(long address) {
        return isReadable(address) && write(address, testByte.address(), 1) == 0;
    }
}
