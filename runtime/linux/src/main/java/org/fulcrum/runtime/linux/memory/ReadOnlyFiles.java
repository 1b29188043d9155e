package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Maps files again that a program has mapped shared and only reads. If a host lacks such a file and makes no copy
 * ({@link FileCopies}), the body has the file's bytes as plain memory. At home the program must see the file again,
 * with the changes that others write to it. Confined to the tracer thread.
 */
public final class ReadOnlyFiles {
    private static final int CHUNK_BYTES = 256 << 10;

    private final TracedProcess process;
    private final FileViews views;

    /** The parts of the deputy's files at whose addresses the body has plain memory. */
    private final List<Vma> candidates;

    /**
     * Finds the files that a deputy still has mapped. Must be called before the deputy receives the memory of its body.
     */
    public ReadOnlyFiles(TracedProcess process, List<Vma> deputy, ProcessImage image, FileViews views) {
        this.process = process;
        this.views = views;
        candidates = deputy.stream()
                .filter(Vma::isReadOnlySharedFile)
                .flatMap(file -> image.mappings().stream()
                        .filter(v -> v.path().isEmpty() && !v.shared() && v.protection() == file.protection())
                        .filter(v -> v.start() >= file.start() && v.end() <= file.end())
                        .map(v -> file.slice(v.start(), v.end())))
                .toList();
        views.prepare(candidates);
    }

    /**
     * Maps the files of the deputy again where their bytes have arrived as plain memory. If the path of a file now
     * leads to another file or to none, its bytes stay plain memory.
     */
    public void restore() {
        candidates.stream()
                .filter(file -> isSameFile(file) && hasContents(file))
                .forEach(views::map);
    }

    private boolean isSameFile(Vma file) {
        try {
            return Files.getAttribute(path(file), "unix:ino").equals(file.inode());
        } catch (IOException gone) {
            return false;
        }
    }

    private Path path(Vma file) {
        return ProcFs.file("/proc/" + process.pid() + "/root" + file.path());
    }

    /**
     * Returns whether the memory is a copy of the file. While it was away, the program may have unmapped the file and
     * used the addresses for other data. Reads the mapped file, because the user can make its path lead to any other.
     */
    private boolean hasContents(Vma file) {
        RemoteMemory memory = new RemoteMemory();
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(views.open(file));
            for (long at = file.start(); at < file.end(); at += CHUNK_BYTES) {
                int length = (int) Math.min(CHUNK_BYTES, file.end() - at);
                ByteBuffer bytes = struct(length);
                RUNTIME.require(
                        "reading " + file.path(), Nr.PREAD64, fd, bytes, length, file.offset() + at - file.start());
                if (!Arrays.equals(head(bytes, length), memory.read(process.pid(), at, length))) {
                    return false;
                }
            }
            return true;
        } catch (IOException | KernelException unreadable) {
            return false;
        }
    }
}
