package org.fulcrum.views.kit.data;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the program in a command line that begins with launchers or an interpreter. */
final class ProgramName {
    private static final Pattern LAUNCHER = Pattern.compile(
            "mpirun(\\..*)?|mpiexec(\\..*)?|orterun|prterun|srun|fulcrum-(mpi)?run|env|nice|nohup|time|timeout|setsid|stdbuf|taskset|numactl");

    /** The options of launchers whose value is a further word that may begin with a letter. */
    private static final Pattern ONE_VALUE = Pattern.compile(
            "--?((map|rank)-by|bind-to|host|hosts|(host|machine|rank)file|wdir|wd|prefix|path|output-filename|name|nodes|home"
                    + "|mpi|partition|account|nodelist|cpu-bind|job-name|[AHJfopsuwx])");

    private static final Pattern TWO_VALUES = Pattern.compile("--?(g?mca|prtemca|pmixmca|g?env)");

    /** After these options of an interpreter, the next word is not the script. */
    private static final Set<String> INTERPRETER_VALUES =
            Set.of("-cp", "-classpath", "--class-path", "-W", "-X", "-I", "-o");

    private ProgramName() {}

    /** Returns the command from its program or script on. Returns the whole command if it names none. */
    static String of(String command) {
        List<String> words = List.of(command.strip().split(" +", -1));
        int at = 0;
        while (at < words.size() && LAUNCHER.matcher(fileName(words.get(at))).matches()) {
            at = afterOptions(words, at + 1);
        }
        if (at < words.size() && Formats.isInterpreter(fileName(words.get(at)))) {
            at = scriptAfter(words, at);
        }
        return at == 0 || at >= words.size() ? command : String.join(" ", words.subList(at, words.size()));
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static int afterOptions(List<String> words, int first) {
        int at = first;
        while (at < words.size() && words.get(at).matches("-.*|[0-9][0-9.,:x-]*[smhd]?|\\w+=.*")) {
            String word = words.get(at);
            at += TWO_VALUES.matcher(word).matches()
                    ? 3
                    : ONE_VALUE.matcher(word).matches() ? 2 : 1;
        }
        return at;
    }

    /** Returns the place of the interpreter itself if the command has program text instead of a script. */
    private static int scriptAfter(List<String> words, int interpreter) {
        boolean isShell = fileName(words.get(interpreter)).endsWith("sh");
        int at = interpreter + 1;
        while (at < words.size() && words.get(at).startsWith("-")) {
            if (words.get(at).matches(isShell ? "-[a-z]*c[a-z]*" : "-|-[a-z]?[ceEr]|--eval")) {
                return interpreter;
            }
            at += INTERPRETER_VALUES.contains(words.get(at)) ? 2 : 1;
        }
        return at < words.size() ? at : interpreter;
    }
}
