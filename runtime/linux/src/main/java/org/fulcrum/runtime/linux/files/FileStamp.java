package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Names one version of one regular file, without opening the file. Each change of a file sets its change time, and no
 * user can choose this time.
 *
 * @param inode inode of the file
 * @param size size of the file, in bytes
 * @param modified modification time
 * @param text file system, inode, size, modification time and change time, without spaces
 */
record FileStamp(long inode, long size, FileTime modified, String text) {
    private static final String BOOT_ID =
            KernelFiles.read(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    private static final int STATFS_BYTES = 120;
    private static final int FILE_SYSTEM_ID = 56;

    /** Returns the stamp of a regular file; empty if there is no such file. */
    static Optional<FileStamp> of(String path) {
        try {
            Map<String, Object> file =
                    Files.readAttributes(ProcFs.file(path), "unix:dev,ino,size,lastModifiedTime,ctime,isRegularFile");
            if (Boolean.TRUE.equals(file.get("isRegularFile"))
                    && file.get("ino") instanceof Long inode
                    && file.get("size") instanceof Long size
                    && file.get("lastModifiedTime") instanceof FileTime modified
                    && file.get("ctime") instanceof FileTime changed) {
                // Unrelated files can have the same times in whole seconds, for example in two versions of a read-only
                // image. The stamp of such a file is therefore valid only under the running kernel.
                String fileSystem = changed.to(TimeUnit.NANOSECONDS) % 1_000_000_000 == 0
                        ? BOOT_ID + "-" + file.get("dev")
                        : fileSystemId(path);
                String text = fileSystem + ":" + inode + ":" + size + ":" + modified.to(TimeUnit.NANOSECONDS) + ":"
                        + changed.to(TimeUnit.NANOSECONDS);
                return Optional.of(new FileStamp(inode, size, modified, text));
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | KernelException unreadable) {
            return Optional.empty();
        }
    }

    /**
     * Returns {@code f_fsid} of statfs(2). Unlike the device number, this id does not depend on the order of mounts.
     */
    private static String fileSystemId(String path) {
        byte[] name = (path + "\0").getBytes(StandardCharsets.ISO_8859_1);
        NativeMemory memory = new NativeMemory((long) STATFS_BYTES + name.length);
        memory.put(STATFS_BYTES, name, 0, name.length);
        Kernel.check(Kernel.call(Nr.STATFS, memory.at(STATFS_BYTES), memory.address()), "statfs");
        return Long.toHexString(memory.getLong(FILE_SYSTEM_ID));
    }
}
