package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.X_OK;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Reads how an image file is served, and checks whether a node can serve it again. */
public final class ImageServers {
    private static final List<String> USUAL_PROGRAMS = List.of(
            "/usr/libexec/apptainer/bin/squashfuse_ll",
            "/usr/local/libexec/apptainer/bin/squashfuse_ll",
            "/usr/bin/squashfuse_ll");
    private static final Pattern OWNER_OPTION = Pattern.compile("[ug]id=[0-9]+");
    private static final Pattern OFFSET_OPTION = Pattern.compile("offset=[0-9]{1,18}");
    private static final int SUPERBLOCK_BYTES = 96;
    private static final int SEARCHED_BYTES = 64 << 10;

    /** The kernel reports the time of its boot only in whole seconds, and a file server has its own clock. */
    private static final long START_TOLERANCE_MILLIS = 2_000;

    private ImageServers() {}

    /**
     * Describes the server of a container. {@code image} is a descriptor of the runtime that the job's user has opened.
     */
    public static ContainerImage.Server describe(RunningStarter starter, int image, String path, String fingerprint)
            throws IOException {
        Optional<Integer> server = starter.servers().stream().findFirst();
        List<String> options = List.of(
                server.flatMap(pid -> ProcFs.text(pid, "cmdline")).orElse("").split("[\0,]", -1));
        long offset = starter.session()
                .orElseThrow()
                .loop()
                .map(device -> KernelFiles.read(device.resolve("offset")).strip())
                .or(() -> options.stream()
                        .filter(OFFSET_OPTION.asMatchPredicate())
                        .findFirst()
                        .map(option -> option.substring(option.indexOf('=') + 1)))
                .map(Long::parseLong)
                .orElse(0L);
        String superblock =
                new String(ImageFingerprint.read(image, offset, SUPERBLOCK_BYTES), StandardCharsets.ISO_8859_1);
        FileStatus status = FileStatus.of(image);
        boolean isUnchanged = server.isPresent()
                ? isBeforeStart(status.changedNanos(), server.get(), 0)
                        || isBeforeStart(status.modifiedNanos(), server.get(), START_TOLERANCE_MILLIS)
                                && hasInHeap(server.get(), superblock)
                : isBeforeStart(status.changedNanos(), starter.pid(), START_TOLERANCE_MILLIS);
        if (!superblock.startsWith("hsqs") || !isUnchanged) {
            throw RunningStarter.refusal(
                    starter.pid(),
                    "uses the image " + PlainText.ofBytes(path) + ", which has changed since the container started");
        }
        if (server.flatMap(pid -> ProcFs.text(pid, "maps")).orElse("").contains("/libfuse.so.2")) {
            throw RunningStarter.refusal(
                    starter.pid(), "uses a squashfuse with libfuse 2, which cannot take over a mount");
        }
        return new ContainerImage.Server(
                server.map(pid ->
                                FileCalls.link(RUNTIME, "/proc/" + pid + "/exe").replaceFirst(" \\(deleted\\)$", ""))
                        .orElse(""),
                options.stream()
                        .filter(OWNER_OPTION.asMatchPredicate())
                        .map(option -> "," + option)
                        .collect(Collectors.joining()),
                offset,
                fingerprint,
                server.map(ProcFs::environment).orElse(Map.of()).getOrDefault("LD_LIBRARY_PATH", ""));
    }

    private static boolean isBeforeStart(long nanos, int pid, long toleranceMillis) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().startInstant())
                .filter(start -> TimeUnit.NANOSECONDS.toMillis(nanos) <= start.toEpochMilli() + toleranceMillis)
                .isPresent();
    }

    /**
     * squashfuse keeps the superblock that it has read at its start. It tells a renamed image from another build that
     * was copied with its time.
     */
    private static boolean hasInHeap(int server, String superblock) throws IOException {
        return ProcFs.mappings(server).stream()
                .filter(area -> area.path().equals("[heap]"))
                .map(heap -> new RemoteMemory()
                        .read(server, heap.start(), (int) Math.min(SEARCHED_BYTES, heap.end() - heap.start())))
                .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(superblock));
    }

    /** Returns the program of the old home if this node has it too, or else a usual one. */
    public static Optional<String> program(SystemCalls user, String ofOldHome) {
        return Stream.concat(Stream.of(ofOldHome), USUAL_PROGRAMS.stream())
                .filter(path -> user.call(Nr.ACCESS, path, X_OK) == 0)
                .findFirst();
    }

    /** Returns why a user cannot mount images with these servers. The agent of that user is of no further use. */
    public static Optional<String> obstacle(UserAgent probe, List<String> programs) {
        if (programs.stream().anyMatch(path -> program(probe, path).isEmpty())) {
            return Optional.of("it has no squashfuse_ll; install Apptainer under the same path on all nodes");
        }
        if (!programs.isEmpty() && probe.call(Nr.OPEN, "/dev/fuse", O_RDWR) < 0) {
            return Optional.of(
                    "the job's user cannot open /dev/fuse; load the module fuse, and give the device the mode 666");
        }
        if (probe.call(Nr.UNSHARE, CLONE_NEWUSER | CLONE_NEWNS) != 0) {
            return Optional.of(
                    "the job's user cannot create user namespaces; check the sysctl user.max_user_namespaces");
        }
        // AppArmor allows the namespaces, but no capability in them.
        return Optional.of(
                        "the job's user cannot mount in a user namespace; check the sysctl kernel.apparmor_restrict_unprivileged_userns")
                .filter(_ -> probe.call(Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE) != 0);
    }
}
