package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether a system call of a process may fill its buffer without the page tables. A file system can choose direct
 * I/O for a plain read(2), as FUSE, Lustre and ZFS do. The kernel marks the buffer as written only at the start of the
 * call. Never asks a file's server. Thread-safe.
 */
public final class DirectReads {
    /** These file systems copy from the page cache, unless a file is open with O_DIRECT. */
    private static final Set<String> CACHED_FILE_SYSTEMS =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "squashfs", "nfs", "nfs4", "tmpfs", "proc", "devpts");

    /** Links in /proc/PID/fd to objects that copy through the page tables. */
    private static final Pattern PLAIN_OBJECT =
            Pattern.compile("(?s)pipe:.*|anon_inode:.*|/memfd:.*|/dev/(null|zero|full|u?random|tty\\w*|ptmx|console)");

    /** Other sockets may pin their buffers, for example those of AF_ALG and RDS. */
    private static final Pattern PLAIN_PROTOCOL = Pattern.compile("(TCP|UDP|UNIX|NETLINK).*");

    private static final String PROTOCOL_KEY = "system.sockprotoname";
    private static final int PROTOCOL_BYTES = 64;

    private final int pid;
    private @Nullable Set<Long> cachedMounts;

    private DirectReads(int pid) {
        this.pid = pid;
    }

    /** Returns true unless each descriptor of a process is known to copy through the page tables. */
    public static boolean arePossible(int pid) {
        try {
            return !ProcFs.numbersIn(Path.of("/proc/" + pid + "/fd")).stream().allMatch(new DirectReads(pid)::isPlain);
        } catch (IOException unreadable) {
            return true;
        }
    }

    /** A descriptor that was closed meanwhile counts as plain, because its last read has ended. */
    private boolean isPlain(int fd) {
        String path = "/proc/" + pid + "/fd/" + fd;
        String link;
        try {
            link = Files.readSymbolicLink(Path.of(path)).toString();
        } catch (IOException unreadable) {
            return unreadable instanceof NoSuchFileException;
        }
        if (link.startsWith("socket:")) {
            return PLAIN_PROTOCOL.matcher(protocolOf(path)).matches();
        }
        boolean mayBeDevice =
                link.startsWith("/dev/") && !link.startsWith("/dev/shm/") && !link.startsWith("/dev/pts/");
        return PLAIN_OBJECT.matcher(link).matches() || !mayBeDevice && isPlainFile(fd);
    }

    private boolean isPlainFile(int fd) {
        String info = ProcFs.text(pid, "fdinfo/" + fd).orElse("");
        boolean isWriteOnly = KernelText.value(info, "flags:")
                .filter(flags -> (Long.parseLong(flags.strip(), 8) & O_ACCMODE) == O_WRONLY)
                .isPresent();
        if (!isWriteOnly && cachedMounts == null) {
            cachedMounts = cachedMounts(ProcFs.text(pid, "mountinfo").orElse(""));
        }
        return isWriteOnly
                || Objects.requireNonNull(cachedMounts)
                        .contains(KernelText.field(info, "mnt_id:").orElse(-1));
    }

    /** Returns the ids of those mounts in the text of /proc/PID/mountinfo that never choose direct I/O. */
    static Set<Long> cachedMounts(String mountInfo) {
        return mountInfo
                .lines()
                .filter(line -> line.contains(" - ")
                        && CACHED_FILE_SYSTEMS.contains(
                                line.substring(line.indexOf(" - ") + 3).split(" ", 2)[0]))
                .map(line -> Long.valueOf(line.split(" ", 2)[0]))
                .collect(Collectors.toSet());
    }

    private static String protocolOf(String socket) {
        byte[] texts = (PROTOCOL_KEY + "\0" + socket + "\0").getBytes(StandardCharsets.US_ASCII);
        NativeMemory memory = new NativeMemory(PROTOCOL_BYTES + texts.length);
        memory.put(PROTOCOL_BYTES, texts, 0, texts.length);
        long key = memory.at(PROTOCOL_BYTES);
        long bytes = Kernel.call(Nr.GETXATTR, key + PROTOCOL_KEY.length() + 1, key, memory.address(), PROTOCOL_BYTES);
        return new String(memory.get(0, (int) Math.max(0, bytes)), StandardCharsets.ISO_8859_1);
    }
}
