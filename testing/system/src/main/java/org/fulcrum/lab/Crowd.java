package org.fulcrum.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Many small programs of n1, which wait for the end of their input. Each program is a shell. */
public final class Crowd implements AutoCloseable {
    private static final String HOME = "n1";
    private static final String SCRIPT = """
            exec 3<&0
            for _ in $(seq $0); do
              fulcrum run --no-auto -- sh -c 'echo started; read -r line; echo ended' <&3 &
              pids="$pids $!"
              [ $((++count % 16)) != 0 ] || sleep 0.2
            done
            for pid in $pids; do wait $pid || echo "status $? of $pid"; done
            """;

    private final Lab lab;
    private final int size;
    private final Process parent;

    /** Starts the programs, and waits until all of them run. */
    public Crowd(Lab lab, int size) throws IOException {
        this.lab = lab;
        this.size = size;
        parent = lab.startCommand(HOME, "bash", "-c", "exec 2>&1; " + SCRIPT, Integer.toString(size));
        for (int i = 0; i < size; i++) {
            String line = parent.inputReader().readLine();
            if (!"started".equals(line)) {
                close();
                throw new IOException("a program did not start: " + line);
            }
        }
    }

    /** Drains a node, opens it again, and returns the time until it was empty. */
    public Duration drain(String node) {
        long startNanos = System.nanoTime();
        try {
            Process drain = lab.startCommand(HOME, "sh", "-c", "fulcrum drain $0 --wait 2>&1", node);
            String errors = new String(drain.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (drain.waitFor() != 0) {
                throw new IllegalStateException(
                        "the drain of " + node + " failed: " + errors.substring(Math.max(0, errors.length() - 2000)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during the drain of " + node, e);
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        lab.fulcrum(HOME, "undrain", node).requireSuccess();
        return elapsed;
    }

    /** Ends the programs. Fails unless each of them has printed its last line once, and has ended with status 0. */
    public void finish() throws IOException {
        parent.getOutputStream().close();
        List<String> lines = parent.inputReader().lines().toList();
        if (!lines.equals(Collections.nCopies(size, "ended"))) {
            throw new IOException(Collections.frequency(lines, "ended") + " of " + size
                    + " programs have ended normally; other lines: "
                    + lines.stream()
                            .filter(line -> !line.equals("ended"))
                            .limit(10)
                            .toList());
        }
    }

    @Override
    public void close() {
        parent.destroy();
    }
}
