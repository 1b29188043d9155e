package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.OpenFlags.O_PATH_CLOEXEC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * A starter of Apptainer whose container runs. The pids are those of this node.
 *
 * @param program its child in the container
 * @param session empty if the program has joined the container of another starter, as with {@code --sharens}
 */
public record RunningStarter(int pid, int program, List<Integer> servers, Optional<Session> session) {
    /** The number of standard streams. */
    public static final int STREAMS = 3;

    /** The descriptors of a replacement. native-btl/keeper/starter.h has the same order. */
    private static final int IMAGE_DESCRIPTOR = 3;

    private static final int SESSION_DESCRIPTOR = 4;

    /**
     * The session directory, and the image in it.
     *
     * @param place the directory among the starter's mounts; empty for a replacement
     * @param loop the directory in /sys of the loop device, if the kernel reads the image
     */
    public record Session(String device, Optional<String> place, Holder image, Optional<Path> loop) {}

    /** Returns empty if the container is just starting or ending. */
    static Optional<RunningStarter> of(int pid, MountTable ofJob) throws IOException {
        if (ProcFs.text(pid, "cmdline").orElse("").startsWith("Apptainer instance")) {
            throw refusal(pid, "runs an instance");
        }
        Map<Boolean, List<Integer>> byServing =
                ProcFs.children(pid).stream().collect(Collectors.partitioningBy(ApptainerProcesses::isServer));
        List<Integer> servers = byServing.getOrDefault(true, List.of());
        List<Integer> others = byServing.getOrDefault(false, List.of());
        if (others.size() != 1
                || !ProcessId.of(others.getFirst()).isAlive()
                || ApptainerProcesses.isStarter(others.getFirst())) {
            return Optional.empty();
        }
        List<String> names =
                servers.stream().map(ApptainerProcesses::nameOf).sorted().toList();
        if (names.size() == 2
                && names.getLast().startsWith("squashfuse")
                && servers.stream().anyMatch(RunningStarter::servesTemporaryOverlay)) {
            throw refusal(
                    pid,
                    "keeps the changes of --writable-tmpfs or --compat with fuse-overlayfs, whose files only the"
                            + " container itself may read",
                    "start the container with --unsquash, or from a sandbox directory");
        }
        if (names.size() > 1 || !names.stream().allMatch(name -> name.startsWith("squashfuse"))) {
            throw refusal(pid, "uses " + String.join(" and ", names) + ", but only one squashfuse can migrate");
        }
        if (servers.stream().anyMatch(server -> ProcFs.state(server).equals(Optional.of('T')))) {
            throw new JobRefused(ObstacleKind.STOPPED.blocker("the FUSE server of Apptainer (process "
                    + servers.getFirst() + ") is stopped; resume it with `kill -CONT`"));
        }
        return Optional.of(new RunningStarter(
                pid,
                others.getFirst(),
                servers,
                ApptainerProcesses.isReplacement(pid)
                        ? sessionOfReplacement(pid)
                        : sessionOfOriginal(pid, servers, ofJob)));
    }

    private static boolean servesTemporaryOverlay(int server) {
        return ProcFs.text(server, "cmdline").orElse("").contains("/session" + Overlay.CHANGES + ",");
    }

    private static Optional<Session> sessionOfReplacement(int pid) {
        return FileStatus.ofTarget(new Holder(pid, SESSION_DESCRIPTOR).path())
                .map(FileStatus::device)
                .map(device -> new Session(
                        device.intValue() + ":" + (device >> Integer.SIZE),
                        Optional.empty(),
                        new Holder(pid, IMAGE_DESCRIPTOR),
                        Optional.empty()));
    }

    private static Optional<Session> sessionOfOriginal(int pid, List<Integer> servers, MountTable ofJob)
            throws IOException {
        List<MountLine> own = MountTable.of(pid).all().stream()
                .filter(line -> !ofJob.devices().contains(line.device()))
                .toList();
        MountLine session = own.stream()
                .filter(line -> line.point().endsWith("/mnt/session"))
                .findFirst()
                .orElse(null);
        if (session == null) {
            return Optional.empty();
        }
        String content = session.point() + ContainerImage.CONTENT;
        Optional<Path> loop = own.stream()
                .filter(line -> line.point().equals(content) && line.type().equals("squashfs"))
                .findFirst()
                .map(line -> Path.of("/sys/dev/block", line.device(), "loop"));
        Holder image =
                servers.isEmpty() ? imageOf(pid, content, loop) : new Holder(servers.getFirst(), IMAGE_DESCRIPTOR);
        return Optional.of(new Session(session.device(), Optional.of(session.point()), image, loop));
    }

    private static Holder imageOf(int pid, String content, Optional<Path> loop) throws JobRefused {
        Optional<String> file = loop.map(
                device -> KernelFiles.read(device.resolve("backing_file")).strip());
        Optional<String> sandbox =
                FileStatus.ofTarget("/proc/" + pid + "/root" + content).map(FileStatus::key);
        return Holder.allOf(pid).stream()
                .filter(holder -> file.equals(Optional.of(holder.link()))
                        || sandbox.isPresent()
                                && sandbox.equals(
                                        FileStatus.ofTarget(holder.path()).map(FileStatus::key)))
                .findFirst()
                .orElseThrow(() -> refusal(pid, "has an image that is neither a SquashFS nor a directory"));
    }

    /**
     * Returns whether the replacement of a starter gets one of its descriptors. A lock lasts until the last descriptor
     * of its open file is closed.
     */
    public static boolean keeps(Holder ofStarter) {
        return ofStarter.number() < STREAMS || !ofStarter.info("lock").isEmpty();
    }

    /** Lets an agent that has the starter's mounts enter the session directory. */
    public void enterSession(UserAgent agent) {
        String action = "entering the session directory of Apptainer";
        Optional<String> place = session.orElseThrow().place();
        if (place.isPresent()) {
            agent.require(action, Nr.CHDIR, place.get());
            return;
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            agent.require(
                    action,
                    Nr.FCHDIR,
                    agent.give(pool.add(RUNTIME.require(
                            action, Nr.OPEN, new Holder(pid, SESSION_DESCRIPTOR).path(), O_PATH_CLOEXEC))));
        }
    }

    /** Returns the only reason that a job with such a container gets. All further ones would follow from it. */
    public static JobRefused refusal(int pid, String cause) {
        return refusal(pid, cause, "wait for the end of the container, and see docs/users/containers.md");
    }

    private static JobRefused refusal(int pid, String cause, String remedy) {
        return new JobRefused(
                ObstacleKind.NAMESPACE.blocker("Apptainer (process " + pid + ") " + cause + "; " + remedy));
    }
}
