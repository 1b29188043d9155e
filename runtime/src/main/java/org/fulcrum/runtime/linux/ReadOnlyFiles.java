package org.fulcrum.runtime.linux;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Maps files again that a program has mapped shared and only reads. If a host lacks such a file and makes no copy
 * ({@link FileCopies}), the body has the file's bytes as plain memory. At home the program must see the file again,
 * with the changes that others write to it. Confined to the tracer thread.
 */
final class ReadOnlyFiles {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int AT_CWD = -100;
    private static final int O_CLOEXEC = 0x8_0000;
    private static final int MAP_SHARED_FIXED = 0x11;

    private final TracedProcess process;
    private final List<Vma> files;

    /**
     * Finds the files that a deputy still has mapped. Must be called before the deputy receives the memory of its body.
     */
    ReadOnlyFiles(TracedProcess process) {
        this.process = process;
        files = process.mappings().stream().filter(Vma::isReadOnlySharedFile).toList();
    }

    /**
     * Maps the files of the deputy again where their bytes have arrived as plain memory. If the path of a file now
     * leads to another file or to none, its bytes stay plain memory.
     */
    void restore(ProcessImage image) {
        for (Vma file : files) {
            for (Vma v : image.mappings()) {
                boolean copy = v.path().isEmpty() && !v.shared() && v.protection() == file.protection();
                if (copy
                        && v.start() >= file.start()
                        && v.end() <= file.end()
                        && isSameFile(file)
                        && hasContents(file.slice(v.start(), v.end()))) {
                    map(file.slice(v.start(), v.end()));
                }
            }
        }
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
     * used the addresses for other data.
     */
    private boolean hasContents(Vma file) {
        RemoteMemory memory = new RemoteMemory();
        try (InputStream in = Files.newInputStream(path(file))) {
            in.skipNBytes(file.offset());
            for (long at = file.start(); at < file.end(); at += CHUNK_BYTES) {
                int length = (int) Math.min(CHUNK_BYTES, file.end() - at);
                if (!Arrays.equals(
                        Arrays.copyOf(in.readNBytes(length), length), memory.read(process.pid(), at, length))) {
                    return false;
                }
            }
            return true;
        } catch (IOException | KernelException unreadable) {
            return false;
        }
    }

    private void map(Vma v) {
        Injection.Payload payload = process.injection().new Payload();
        long name = payload.add((v.path() + "\0").getBytes(StandardCharsets.ISO_8859_1));
        payload.write();
        int leader = process.leader();
        long fd = process.call(leader, Nr.OPENAT, AT_CWD, name, O_CLOEXEC, 0);
        if (!Kernel.failed(fd)) {
            process.call(leader, Nr.MMAP, v.start(), v.length(), v.protection(), MAP_SHARED_FIXED, fd, v.offset());
            process.call(leader, Nr.CLOSE, fd);
        }
    }
}
