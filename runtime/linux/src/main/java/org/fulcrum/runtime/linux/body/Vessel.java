package org.fulcrum.runtime.linux.body;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.linux.sys.HostUser;

/**
 * The empty process in which a body is built. It has its own namespaces (native-btl/launcher/fulcrum-vessel.c). Closing
 * the vessel ends the input of its first process, which then kills the body.
 */
public final class Vessel implements AutoCloseable {
    static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private final Process process;
    private final int init;
    private final int body;

    private Vessel(Process process, int init, int body) {
        this.process = process;
        this.init = init;
        this.body = body;
    }

    /**
     * Identity and clocks of the body to build.
     *
     * @param pid process id at home and in the vessel's PID namespace
     * @param uid user id of the owner
     * @param gid group id of the owner
     * @param monotonicOffsetNanos CLOCK_MONOTONIC in the vessel minus that of this machine's initial time namespace
     * @param bootOffsetNanos the same for CLOCK_BOOTTIME
     * @param hostUser user of this node that runs the body
     * @param groups directories of the control groups that the vessel enters
     */
    public record BodySpec(
            int pid,
            int uid,
            int gid,
            long monotonicOffsetNanos,
            long bootOffsetNanos,
            HostUser hostUser,
            List<Path> groups) {}

    /** Starts a vessel and waits until it is ready. */
    public static Vessel start(Path program, BodySpec spec) throws IOException {
        Process process = ChildProcesses.start(new ProcessBuilder(
                        program.toString(),
                        Integer.toString(spec.pid()),
                        Integer.toString(spec.uid()),
                        Integer.toString(spec.gid()),
                        Long.toString(spec.monotonicOffsetNanos()),
                        Long.toString(spec.bootOffsetNanos()))
                .redirectError(ProcessBuilder.Redirect.INHERIT));
        try {
            return awaitReady(process, spec);
        } catch (IOException | RuntimeException | Error e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private static Vessel awaitReady(Process process, BodySpec spec) throws IOException {
        BufferedReader out = process.inputReader();
        OutputStream in = process.getOutputStream();
        int init = 0;
        boolean ready = false;
        while (init == 0 || !ready) {
            String line = out.readLine();
            if (line == null) {
                throw new IOException("fulcrum-vessel ended before it was ready");
            }
            String[] words = line.split(" ", 2);
            switch (words[0]) {
                case "user" -> {
                    mapIds(Integer.parseInt(words[1]), spec);
                    for (Path group : spec.groups()) {
                        Files.writeString(group.resolve("cgroup.procs"), words[1]);
                    }
                    in.write('\n');
                    in.flush();
                }
                case "init" -> init = Integer.parseInt(words[1]);
                case "ready" -> ready = true;
                default -> throw new IOException("fulcrum-vessel reports: " + line);
            }
        }
        int pid1 = init;
        int body = ProcFs.children(pid1).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("fulcrum-vessel has created no process for the body"));
        out.close();
        // If memory runs out, the kernel must kill a body that does not run yet before any other process.
        Files.writeString(Path.of("/proc/" + body + "/oom_score_adj"), "1000");
        return new Vessel(process, pid1, body);
    }

    /** Maps only the body's own user and group into its user namespace (user_namespaces(7)). */
    private static void mapIds(int pid, BodySpec spec) throws IOException {
        Path proc = Path.of("/proc", Integer.toString(pid));
        Files.writeString(
                proc.resolve("uid_map"),
                String.format(
                        Locale.ROOT, "%d %d 1\n", spec.uid(), spec.hostUser().uid()));
        Files.writeString(proc.resolve("setgroups"), "deny");
        Files.writeString(
                proc.resolve("gid_map"),
                String.format(
                        Locale.ROOT, "%d %d 1\n", spec.gid(), spec.hostUser().gid()));
    }

    /** Returns the id on this node of the vessel's first process, which has pid 1 in its PID namespace. */
    public int init() {
        return init;
    }

    /** Returns the process id of the body on this node. */
    public int body() {
        return body;
    }

    /** Kills all processes in the vessel. */
    void kill() {
        Signals.send(init, SIGKILL);
    }

    /** Kills all processes in the vessel and waits up to 5 s for their end. Their tracer must have detached before. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(EXIT_TIMEOUT)) {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            process.destroyForcibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }
}
