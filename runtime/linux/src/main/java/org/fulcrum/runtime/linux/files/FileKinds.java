package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Classifies files by how reads and writes behave. */
public final class FileKinds {
    private static final int TYPE_MASK = 0170000;
    private static final int REGULAR = 0100000;
    private static final int BLOCK_DEVICE = 0060000;
    private static final int CHARACTER_DEVICE = 0020000;
    private static final int PIPE = 0010000;
    private static final int MEMORY_DEVICES = 1; // major number, Documentation/admin-guide/devices.txt

    /** Mode and device number of a file (stat(2), st_mode and st_rdev); both are 0 if the file is gone. */
    private record Kind(int mode, long device) {
        static Kind of(Path file) {
            try {
                Map<String, Object> all = Files.readAttributes(file, "unix:mode,rdev");
                return all.get("mode") instanceof Integer mode && all.get("rdev") instanceof Number device
                        ? new Kind(mode & TYPE_MASK, device.longValue())
                        : new Kind(0, 0);
            } catch (IOException e) {
                return new Kind(0, 0);
            }
        }

        boolean isMemoryDevice() {
            return mode == CHARACTER_DEVICE && (device >>> 8 & 0xfff) == MEMORY_DEVICES;
        }
    }

    private FileKinds() {}

    /**
     * Returns true if a read returns fewer bytes than requested only at the end of the file. This is the case for
     * regular files, disks and devices like /dev/zero.
     */
    public static boolean fillsBuffers(Path file) {
        Kind kind = Kind.of(file);
        return kind.mode() == REGULAR || kind.mode() == BLOCK_DEVICE || kind.isMemoryDevice();
    }

    /** Returns true for a pipe, with or without a name. */
    public static boolean isPipe(Path file) {
        return Kind.of(file).mode() == PIPE;
    }

    /** Returns true for /dev/zero, /dev/urandom and similar devices, whose bytes the kernel generates. */
    public static boolean isMemoryDevice(Path file) {
        return Kind.of(file).isMemoryDevice();
    }
}
