package org.fulcrum.runtime.linux.body;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/**
 * An almost idle helper program (native-btl/launcher/fulcrum-idler.c). At startup, a node moves this program to itself,
 * so that the first real move is fast. Closing this object ends the program.
 */
public final class Idler implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    private static final String GREETING = "idler ";

    private final Process parent;
    private final int pid;

    private Idler(Process parent, int pid) {
        this.parent = parent;
        this.pid = pid;
    }

    /**
     * Starts the helper program.
     *
     * @param program path of the program file
     */
    public static Idler start(Path program) throws IOException {
        Process parent = ChildProcesses.start(
                new ProcessBuilder(program.toString()).redirectError(ProcessBuilder.Redirect.INHERIT));
        try {
            BufferedReader out = parent.inputReader();
            String line = out.readLine();
            if (line == null || !line.startsWith(GREETING)) {
                throw new IOException(program + " did not start: it printed no process id");
            }
            return new Idler(parent, Integer.parseInt(line.substring(GREETING.length())));
        } catch (IOException | RuntimeException e) {
            parent.destroyForcibly();
            throw e;
        }
    }

    /** Returns the pid of the helper program, which is not a child process of this runtime. */
    public int pid() {
        return pid;
    }

    @Override
    public void close() {
        try {
            parent.getOutputStream().close();
            if (!parent.waitFor(EXIT_TIMEOUT)) {
                parent.destroyForcibly();
            }
        } catch (IOException e) {
            parent.destroyForcibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            parent.destroyForcibly();
        }
    }
}
