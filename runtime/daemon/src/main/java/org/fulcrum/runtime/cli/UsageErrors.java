package org.fulcrum.runtime.cli;

import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.file.TextFile;
import picocli.CommandLine;

/** Prints the errors of a command, with the word that the user has probably meant. */
final class UsageErrors {
    private static final int SYNOPSIS_INDENT = "usage: ".length();

    /** The verbs of other tools, and the verbs of Fulcrum that do the same. */
    private static final Map<String, String> FOREIGN_VERBS = Map.ofEntries(
            Map.entry("move", "migrate"),
            Map.entry("mv", "migrate"),
            Map.entry("ls", "ps"),
            Map.entry("list", "ps"),
            Map.entry("get", "ps"),
            Map.entry("log", "events"),
            Map.entry("logs", "events"),
            Map.entry("info", "status"),
            Map.entry("start", "run"),
            Map.entry("version", "--version"),
            Map.entry("restore", "resume"),
            Map.entry("restart", "resume"),
            Map.entry("suspend", "hibernate"),
            Map.entry("dump", "checkpoint"),
            Map.entry("squeue", "jobs"),
            Map.entry("sinfo", "nodes"),
            Map.entry("scancel", "kill"),
            Map.entry("sacct", "events"),
            Map.entry("srun", "run"),
            Map.entry("balance", "policy"));

    private UsageErrors() {}

    /** Prints the error and then the correct syntax, and returns the exit status. */
    static int printUsageError(CommandLine.ParameterException wrong) {
        CommandLine command = wrong.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        String word = wrong instanceof CommandLine.UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().stream().findFirst().orElse("")
                : "";
        if (!word.isEmpty()
                && !word.startsWith("-")
                && !command.getSubcommands().isEmpty()) {
            print(
                    command,
                    "unknown verb '" + word + "'; "
                            + nearestVerb(command, word)
                                    .map(near -> "did you mean " + near + "?")
                                    .orElse("`" + name + " --help` lists the verbs"));
            return ExitStatus.USAGE;
        }
        Optional<String> nearest = word.startsWith("--")
                ? NearestWord.among(command.getCommandSpec().optionsMap().keySet(), word.split("=", 2)[0])
                : Optional.empty();
        print(
                command,
                wrong.getMessage()
                        + nearest.map(near -> "; did you mean " + near + "?").orElse(""));
        command.getErr()
                .println("usage: %s; for details, run %s --help"
                        .formatted(command.getHelp().synopsis(SYNOPSIS_INDENT).strip(), name));
        command.getErr().flush();
        return ExitStatus.USAGE;
    }

    /** The script of a checkout names its own verbs in the property {@code fulcrum.otherVerbs}. */
    private static Optional<String> nearestVerb(CommandLine command, String word) {
        List<String> verbs = new ArrayList<>(command.getSubcommands().keySet());
        if (command.getParent() != null) {
            return NearestWord.among(verbs, word);
        }
        verbs.addAll(List.of(System.getProperty("fulcrum.otherVerbs", "console").split(",", -1)));
        verbs.remove(word);
        return Optional.ofNullable(FOREIGN_VERBS.get(word)).or(() -> NearestWord.among(verbs, word));
    }

    /** Prints an exception of a verb as one line, and returns the exit status. */
    static int printFailure(Exception failed, CommandLine command) {
        print(
                command,
                switch (failed) {
                    case FileSystemException ofFile
                    when ofFile.getFile() != null -> ofFile.getFile() + ": " + TextFile.cause(ofFile);
                    default -> String.valueOf(failed.getMessage());
                });
        return ExitStatus.REFUSED;
    }

    private static void print(CommandLine command, String message) {
        command.getErr().println("fulcrum: " + message);
        command.getErr().flush();
    }
}
