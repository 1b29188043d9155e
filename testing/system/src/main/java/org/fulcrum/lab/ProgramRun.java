package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One run of a script on a node, in a new empty directory. */
public final class ProgramRun {
    /** On a busy machine, a program with many forwarded calls needs more than 90 s. */
    private static final int TIMEOUT_SECONDS = 300;

    private static final long POLL_INTERVAL_NANOS = 2_000_000;
    private static final int SHORT_TEXT_BYTES = 4000;

    private final Lab lab;
    private final LabNode home;
    private final Start start;
    private final Path directory;
    private final Path pidFile;
    private final Path endFile;
    private final Process process;
    private final CompletableFuture<String> output;
    private final CompletableFuture<String> errors;
    private final long startNanos = System.nanoTime();
    private int pid;

    /** Ways in which Fulcrum can start to manage the program of the script. */
    public enum Start {
        /** Fulcrum does not manage the program. */
        UNMANAGED,
        /** The program is started by {@code fulcrum run}. */
        RUN,
        /** The program is started without Fulcrum. Fulcrum begins to manage it while it is running. */
        ADOPT
    }

    /**
     * Result of a run.
     *
     * @param status exit status
     * @param output length and SHA-256 of standard output, and the text itself if shorter than 4000 bytes
     * @param errors standard error
     * @param files length and SHA-256 of each file that the run created, by file name
     * @param elapsed duration of the run
     */
    public record Outcome(int status, String output, String errors, SortedMap<String, String> files, Duration elapsed) {
        /** Returns one line. The errors are near its beginning, because reports shorten long texts. */
        @Override
        public String toString() {
            return "status %d, standard error '%s', standard output %s, files %s"
                    .formatted(status, errors, output, files)
                    .replace("\n", "\\n");
        }

        /** Returns the first difference from another run of the same program. Returns empty if there is none. */
        public Optional<String> differenceFrom(Outcome other) {
            if (status != other.status) {
                return Optional.of("status " + status + ", not " + other.status + ": " + errors);
            }
            if (!output.equals(other.output) || !errors.equals(other.errors)) {
                return Optional.of("output " + output + errors + ", not " + other.output + other.errors);
            }
            return files.equals(other.files)
                    ? Optional.empty()
                    : Optional.of("files " + files + ", not " + other.files);
        }
    }

    /** Starts the script. */
    public ProgramRun(Lab lab, LabNode home, String name, String script, Start start) {
        this.lab = lab;
        this.home = home;
        this.start = start;
        String path = Programs.DIRECTORY + "/" + name;
        directory = home.file(path);
        pidFile = home.file(path + ".pid");
        // The shell writes its own process id to a file. Then exec replaces the shell by the program, which keeps this
        // process id.
        String launcher = start == Start.RUN ? "fulcrum run -- " : "";
        String startPrefix = "sh -c 'echo $$ >" + path + ".new; mv " + path + ".new " + path + ".pid; exec " + launcher
                + "\"$@\"' start";
        endFile = home.file(path + ".over");
        String expanded = script.replace("$UNTIL", "until [ -e " + path + ".over ]; do sleep 0.02; done")
                .replace("$START", startPrefix);
        process = lab.startCommand(home.name(), "bash", "-c", "mkdir " + path + "; cd " + path + "; " + expanded);
        output = readAsync(() -> digest(process.getInputStream()));
        errors = readAsync(() -> text(process.getErrorStream()));
    }

    private static CompletableFuture<String> readAsync(Supplier<String> reader) {
        return CompletableFuture.supplyAsync(reader, Lab.OWN_THREAD);
    }

    /** Returns the program's process id on its node. Waits until Fulcrum manages the program. */
    public int pid(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!Files.exists(pidFile)) {
            pollOrFail(deadline, "the program did not start");
        }
        pid = Integer.parseInt(text(pidFile).strip());
        if (start == Start.ADOPT) {
            home.adopt(pid);
        }
        while (home.process(home.name(), pid).isEmpty()) {
            pollOrFail(deadline, "Fulcrum did not begin to manage the program");
        }
        return pid;
    }

    private void pollOrFail(long deadline, String problem) {
        if (System.nanoTime() - deadline > 0 || !process.isAlive()) {
            process.destroyForcibly();
            throw new IllegalStateException(problem + ": " + errors.join());
        }
        // On a busy machine, frequent requests of many runs would delay the start further.
        LockSupport.parkNanos(Math.max(POLL_INTERVAL_NANOS, (System.nanoTime() - startNanos) / 10));
    }

    /** Allows the program to end as soon as its work is done. */
    public void allowEnd() {
        try {
            Files.writeString(endFile, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the program end and waits for its result, at most {@value #TIMEOUT_SECONDS} seconds. */
    public Outcome finish() {
        return finish(Duration.ofSeconds(TIMEOUT_SECONDS));
    }

    /**
     * Lets the program end and waits for its result.
     *
     * @throws IllegalStateException if the program does not end in time; the program is then killed
     */
    public Outcome finish(Duration timeout) {
        allowEnd();
        try {
            String written = output.get(timeout.toSeconds(), TimeUnit.SECONDS);
            if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException();
            }
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            return new Outcome(process.exitValue(), written, errors.join(), files(), elapsed);
        } catch (TimeoutException e) {
            String lastState = start == Start.UNMANAGED ? "" : String.valueOf(home.process(home.name(), pid));
            kill();
            throw new IllegalStateException("the program did not end within " + timeout + "; " + lastState, e);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Kills the program, so that a failed run does not slow down the next run. */
    private void kill() {
        if (pid != 0) {
            lab.exec(home.name(), "kill", "-9", Integer.toString(pid));
        }
        process.destroyForcibly();
    }

    private SortedMap<String, String> files() throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file.getFileName().toString(), digest(Files.newInputStream(file)));
            }
        }
        return files;
    }

    private static String digest(InputStream bytes) {
        try (var digest = new DigestInputStream(bytes, MessageDigest.getInstance("SHA-256"))) {
            byte[] beginning = digest.readNBytes(SHORT_TEXT_BYTES);
            long count = beginning.length + digest.transferTo(OutputStream.nullOutputStream());
            String sum = HexFormat.of().formatHex(digest.getMessageDigest().digest());
            String text = count < SHORT_TEXT_BYTES ? ": " + new String(beginning, StandardCharsets.UTF_8) : "";
            return String.format(Locale.ROOT, "%d bytes, sha256 %s%s", count, sum, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String text(InputStream bytes) {
        try (bytes) {
            return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
