package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.fulcrum.lab.ProgramRun.Start;

/**
 * Programs that the tests move between nodes. Some come from Debian and process real data, and some were written for
 * these tests. Each program must print the same at any time and on any node.
 *
 * <p>A program is given as a shell script. {@code $START} stands before the command that is moved. {@code $UNTIL} is a
 * command that ends after the last move. It keeps the program's standard input open, so that the program does not end
 * before its last move.
 */
public final class Programs {
    /** Directory with the input files on a node. Each run has its own subdirectory. */
    public static final String DIRECTORY = "/tmp/programs";

    /** Scripts, data, and files that several programs share. */
    private static final List<String> SOURCES = List.of(
            "files.py",
            "large.py",
            "words.pl",
            "rows.sh",
            "digits.bc",
            "shell.sh",
            "calls.h",
            "events.js",
            "Churn.java");

    /** C programs that consist of one source file. */
    private static final List<String> COMPILED = List.of(
            "threads",
            "signals",
            "filecalls",
            "ipccalls",
            "edgecalls",
            "eventloops",
            "family",
            "vectors",
            "owners",
            "advised",
            "lasting",
            "keeps",
            "seals",
            "clocks",
            "aliases",
            "spends",
            "reader",
            "ticks",
            "pages");

    /** The JDK that runs this class. The default Java of a machine may be another version without a compiler. */
    private static final String OWN_JDK = System.getProperty("java.home");

    /** Java asks the processor itself. So it must be told not to use what the lab's virtual machine lacks. */
    private static final String JAVA_OPTIONS = " -Xmx256m -XX:UseAVX=1 -XX:-UseBMI2Instructions -XX:-UseSHA ";

    /**
     * A program for the tests.
     *
     * @param name name of the program
     * @param script script for bash, which runs in an empty subdirectory of the directory with the input files
     * @param start how Fulcrum starts to manage the program
     */
    public record Program(String name, String script, Start start) {}

    /** All programs. */
    public static final List<Program> ALL = List.of(
            new Program("xz", "{ cat ../usr-lib.tar; $UNTIL; } | $START xz -T2 -0 -c | cat", Start.RUN),
            new Program("gzip", "{ cat ../usr-lib.tar; $UNTIL; } | $START gzip -c | cat", Start.RUN),
            new Program(
                    "sort",
                    "$UNTIL | $START sort -S 16M --parallel=2 -T . -o sorted ../words.txt -;"
                            + " uniq -c sorted | sort -rn | head -n 100",
                    Start.RUN),
            new Program("python", "$UNTIL | $START /usr/bin/python3 ../files.py ../words.txt", Start.RUN),
            new Program("large-calls", "$UNTIL | $START /usr/bin/python3 ../large.py ../usr-lib.tar", Start.RUN),
            new Program("perl", "$UNTIL | $START perl ../words.pl ../words.txt >table", Start.ADOPT),
            new Program("sqlite", "{ bash ../rows.sh; $UNTIL; } | $START sqlite3 rows.db", Start.ADOPT),
            new Program("bc", "$UNTIL | BC_LINE_LENGTH=0 $START bc -lq ../digits.bc", Start.RUN),
            new Program("shell", "$UNTIL | $START bash ../shell.sh ../words.txt", Start.RUN),
            new Program("file-calls", "$UNTIL | $START ../filecalls 600", Start.RUN),
            new Program("ipc-calls", "$UNTIL | $START ../ipccalls 70", Start.ADOPT),
            new Program("edge-calls", "$UNTIL | $START ../edgecalls 40", Start.RUN),
            new Program("event-loops", "$UNTIL | $START ../eventloops 30", Start.RUN),
            new Program("reader", "$UNTIL | $START ../reader 900", Start.RUN),
            new Program("family", "$UNTIL | $START ../family 30", Start.RUN),
            new Program("threads", "$UNTIL | $START ../threads", Start.ADOPT),
            new Program("reserve", "$UNTIL | $START ../reserve", Start.RUN),
            new Program("vectors", "$UNTIL | $START ../vectors", Start.RUN),
            new Program("owners", "$UNTIL | $START ../owners", Start.ADOPT),
            new Program("advised", "$UNTIL | $START ../advised", Start.RUN),
            new Program("lasting", "$UNTIL | $START ../lasting", Start.RUN),
            new Program("keeps", "$UNTIL | $START ../keeps", Start.RUN),
            new Program("seals", "$UNTIL | $START ../seals", Start.RUN),
            new Program("clocks", "$UNTIL | $START ../clocks", Start.RUN),
            new Program("aliases", "$UNTIL | $START ../aliases", Start.RUN),
            new Program("pages", "$UNTIL | $START ../pages 24 400000 400", Start.RUN),
            new Program("ticks", "$UNTIL | $START ../ticks", Start.RUN),
            new Program("spends", "$UNTIL | $START ../spends threads", Start.RUN),
            new Program("node", "$UNTIL | $START node ../events.js ../words.txt", Start.RUN),
            new Program(
                    "java",
                    "$UNTIL | $START java" + JAVA_OPTIONS + "-XX:+UseG1GC -cp .. Churn ../words.txt",
                    Start.RUN),
            new Program(
                    "own-java",
                    "$UNTIL | $START " + OWN_JDK + "/bin/java" + JAVA_OPTIONS
                            + "-XX:+UseZGC ../Churn.java ../words.txt",
                    Start.RUN),
            new Program(
                    "signals",
                    "mkfifo ready; $UNTIL | $START ../signals receive ready 3000 & cat ready; ../signals send $! 3000; wait $!",
                    Start.RUN));

    /**
     * Programs that use large files. When a node sees these files for the first time, it needs several seconds to read
     * them.
     */
    private static final Set<String> WITH_LARGE_FILES = Set.of("node", "java", "own-java");

    private Programs() {}

    /**
     * Returns true if the first move of a program can take longer than the program runs. Each node must first read the
     * program's large files once.
     */
    public static boolean usesLargeFiles(String name) {
        return WITH_LARGE_FILES.contains(name);
    }

    /** Returns the program with this name. */
    public static Program byName(String name) {
        return ALL.stream().filter(p -> p.name().equals(name)).findFirst().orElseThrow();
    }

    /**
     * Copies the input files to a node. These are the sources, a tar file of {@code tarBytes} bytes, and
     * {@code wordBytes} bytes of words from the tar file.
     */
    public static void installInputs(LabNode node, long tarBytes, long wordBytes) throws IOException {
        PreparedFiles.copy(
                "programs-" + tarBytes + "-" + wordBytes,
                directory -> make(directory, tarBytes, wordBytes),
                node.file(DIRECTORY));
    }

    private static void make(Path directory, long tarBytes, long wordBytes) throws IOException {
        for (String name : SOURCES) {
            copy(name, directory);
        }
        for (String name : COMPILED) {
            compile(name, directory);
        }
        compile("reserve", directory, "-static");
        for (String step : List.of(
                "tar -cf - /usr/lib 2>/dev/null | head -c " + tarBytes + " >usr-lib.tar",
                "tr -cs '[:alnum:]' '\\n' <usr-lib.tar | head -c " + wordBytes + " >words.txt",
                OWN_JDK + "/bin/javac --release 17 -d . Churn.java")) {
            PreparedFiles.run(List.of("sh", "-c", "cd " + directory + " && " + step));
        }
    }

    /**
     * Compiles a C program and copies it to a node.
     *
     * @param name name of the program; the source file has the same name with {@code .c}
     * @param flags additional flags for the compiler
     * @return path of the program on the node
     */
    public static String compile(LabNode node, String name, String... flags) throws IOException {
        compile(name, Files.createDirectories(node.file(DIRECTORY)), flags);
        return path(name);
    }

    /** Compiles a C program into a directory that all nodes of a lab share, and returns its path. */
    public static Path compileForAll(Lab lab, String name) throws IOException {
        compile(name, lab.stateDirectory());
        return lab.stateDirectory().resolve(name);
    }

    private static void compile(String name, Path directory, String... flags) throws IOException {
        copy(name + ".c", directory);
        List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-Wall", "-Wextra", "-Werror", "-pthread"));
        command.addAll(List.of(flags));
        command.addAll(List.of(
                "-o",
                directory.resolve(name).toString(),
                directory.resolve(name + ".c").toString()));
        PreparedFiles.run(command);
    }

    /** Returns the path of a compiled program on a node. */
    public static String path(String name) {
        return DIRECTORY + "/" + name;
    }

    private static void copy(String name, Path directory) throws IOException {
        try (InputStream in = Objects.requireNonNull(Programs.class.getResourceAsStream("programs/" + name), name)) {
            Files.copy(in, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
