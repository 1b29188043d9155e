package org.fulcrum.views;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts a virtual X display for the tests of one JVM. So the tests also run on machines without a display, and do not
 * move the mouse pointer of a developer.
 *
 * <p>GTK reads the variable DISPLAY with getenv(3). A running JVM can change this variable only with setenv(3). This
 * extension must be listed before the extension that starts the JavaFX toolkit. The tests fail if Xvfb is not
 * installed.
 */
public final class Display implements BeforeAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(Display.class);

    private static final int START_TIMEOUT_SECONDS = 60;
    /**
     * Starts Xvfb without key repeat (-r). With key repeat, a key counts several times if the machine pauses while a
     * test presses it. A reset after the last client would drop a client that is just connecting.
     */
    private static final String XVFB_COMMAND =
            "Xvfb -r -noreset -displayfd 1 -screen 0 1600x1000x24 -nolisten tcp 2>/dev/null & cat >/dev/null; kill $!";

    @Override
    public void beforeAll(ExtensionContext context) {
        context.getRoot().getStore(NAMESPACE).getOrComputeIfAbsent(Server.class, type -> Server.start(), Server.class);
    }

    /** Starts the display for a program that JUnit does not run. The display exists until the JVM ends. */
    public static void open() {
        Server.start();
    }

    /**
     * A running X server. The server ends when its standard input is closed, which happens when this JVM has ended. If
     * the server ended first, GTK would end the JVM with exit status 1.
     */
    private record Server(Process process) {
        static Server start() {
            try {
                Process process = new ProcessBuilder("sh", "-c", XVFB_COMMAND).start();
                setDisplay(CompletableFuture.supplyAsync(() -> readDisplayNumber(process))
                        .get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS));
                return new Server(process);
            } catch (IOException | InterruptedException | ExecutionException | TimeoutException failure) {
                throw new IllegalStateException(
                        "window tests need Xvfb: apt-get install xvfb libgtk-3-0 libxtst6 libgl1", failure);
            }
        }

        private static String readDisplayNumber(Process process) {
            try {
                String line = process.inputReader().readLine();
                if (line == null) {
                    throw new IOException("Xvfb ended without reporting a display number");
                }
                return line.strip();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @SuppressWarnings("restricted") // calls setenv(3), a native function
        private static void setDisplay(String number) {
            Linker linker = Linker.nativeLinker();
            MethodHandle setenv = linker.downcallHandle(
                    linker.defaultLookup().find("setenv").orElseThrow(),
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
            try (Arena arena = Arena.ofConfined()) {
                int status =
                        (int) setenv.invokeExact(arena.allocateFrom("DISPLAY"), arena.allocateFrom(":" + number), 1);
                if (status != 0) {
                    throw new IllegalStateException("setenv DISPLAY failed");
                }
            } catch (Throwable failure) {
                throw new IllegalStateException(failure);
            }
        }
    }
}
