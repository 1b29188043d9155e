package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_NOREPLACE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.BodyLayout;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.Wire;

/**
 * Maps files that the program maps while it is away ({@link CallLayout#MAP_FILE}). The deputy gets the same mapping as
 * the body. So the program finds the mapping when it returns home, even if the file was replaced meanwhile. Not
 * thread-safe.
 */
final class MappedFiles {

    /** Flags that would load pages into the deputy, which never uses them: MAP_LOCKED and MAP_POPULATE. */
    private static final long LOADING_FLAGS = 0x2000 | 0x8000;

    private final Mirrors mirrors;
    private final FileServices files;
    private final ResultWriter results;

    MappedFiles(Mirrors mirrors, FileServices files, ResultWriter results) {
        this.mirrors = mirrors;
        this.files = files;
        this.results = results;
    }

    /**
     * Maps a file, and sends its identity to the host. If the mapping works only at home, sends the result 0 without an
     * identity. A repeated call has the same effect as the first one.
     */
    void map(CallRequest call) throws IOException {
        Mirror mirror = mirrors.of(call.tid());
        long[] arguments = call.arguments().clone();
        if (mirror == null || arguments[1] <= 0 || mirrors.usesMemory(arguments[0], arguments[1])) {
            results.send(call, mirror == null ? -Errno.ESRCH : 0);
            return;
        }
        arguments[3] = arguments[3] & ~(LOADING_FLAGS | MAP_FIXED_NOREPLACE) | MAP_FIXED;
        long mapped = mirrors.call(mirror, Nr.MMAP, arguments);
        Optional<Vma> mapping = Kernel.failed(mapped) ? Optional.empty() : ProcFs.mappingAt(mirrors.pid(), mapped);
        List<FileIdentity> file = MissingFiles.identities(mapping.stream().toList(), files.hashes());
        if (file.isEmpty() || !worksAway(mapping.orElseThrow(), call)) {
            results.send(call, Math.min(0, mapped));
            return;
        }
        byte[] identity = Wire.fileIdentity(file.getFirst());
        NativeMemory bytes = new NativeMemory(identity.length);
        bytes.put(0, identity, 0, identity.length);
        results.begin(call);
        results.addOut(bytes, identity.length);
        results.send(call.sequence(), 0, CallLayout.MAPPED_FILE);
    }

    /** Removes the mappings of files that the body no longer has, and gives up their leases. */
    void unmapUnused(BodyLayout body, Consumer<Vma> unmap) {
        List<Vma> mappings;
        try {
            mappings = ProcFs.mappings(mirrors.pid());
        } catch (IOException ended) {
            return;
        }
        Set<Vma> unused = Set.copyOf(body.unusedIn(mappings));
        if (!unused.isEmpty()) {
            unused.forEach(unmap);
            files.keepProtected()
                    .accept(mappings.stream().filter(v -> !unused.contains(v)).toList());
        }
    }

    /**
     * Returns whether a copy of the file is as good as the file. A shared mapping requires that nobody writes the file.
     */
    private boolean worksAway(Vma mapping, CallRequest call) {
        return !mapping.shared()
                || mapping.isReadOnlySharedFile()
                        && !isWritable(descriptor(call))
                        && files.preventWrites().test(mapping);
    }

    private Path descriptor(CallRequest call) {
        return Path.of("/proc/" + mirrors.pid() + "/fd/" + (int) call.argument(4));
    }

    /**
     * Returns whether a descriptor is open for writing, or closed. The permissions of its link show its access mode.
     */
    private static boolean isWritable(Path descriptor) {
        try {
            return Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException closed) {
            return true;
        }
    }

    /**
     * Sends a part of a mapping to a host that lacks the file ({@link CallLayout#READ_MAPPING}). Refuses if the program
     * may write the file, because a copy would not show these writes.
     */
    void readPart(CallRequest call) throws IOException {
        long address = call.argument(0);
        long offset = call.argument(2);
        if (call.argument(3) != 0) {
            ProcFs.mappingAt(mirrors.pid(), address)
                    .ifPresent(mapping -> files.hashes().requestHash(mapping.path()));
        }
        long available = Math.min(call.argument(1), descriptor(call).toFile().length() - call.argument(5));
        if (mirrors.of(call.tid()) == null || available <= 0 || isWritable(descriptor(call))) {
            results.send(call, -Errno.ENOSYS);
            return;
        }
        int length = Math.clamp(available - offset, 0, CallLayout.MAPPING_PART_BYTES);
        results.begin(call);
        if (mirrors.memory().readTo(mirrors.pid(), address + offset, results.addOut(length), length) == 0) {
            results.send(call.sequence(), offset, CallLayout.MAPPING_PART);
        } else {
            results.send(call, -Errno.ENOSYS);
        }
    }
}
