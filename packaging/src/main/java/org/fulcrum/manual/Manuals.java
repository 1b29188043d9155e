package org.fulcrum.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.cli.CommandTree;
import picocli.AutoComplete;
import picocli.CommandLine;

/** Writes the bash completion of a command, and one manual page per verb. */
public final class Manuals {
    private Manuals() {}

    /**
     * Expects the command, {@code fulcrum} or {@code fulcrum-console}, and the directory {@code share} of a package.
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        String name = args[0];
        Path share = Path.of(args[1]);
        CommandLine command = name.equals("fulcrum") ? CommandTree.create((options, out, err) -> 0) : console();
        command.setCommandName(name);
        Path completions = Files.createDirectories(share.resolve("bash-completion/completions"));
        Files.writeString(completions.resolve(name), AutoComplete.bash(name, command));
        writePages(command, Files.createDirectories(share.resolve("man/man1")));
    }

    /** Finds the console's options by name, because only the tests of this module are compiled with the console. */
    private static CommandLine console() throws ReflectiveOperationException {
        return new CommandLine(Class.forName("org.fulcrum.app.ConsoleOptions"));
    }

    private static void writePages(CommandLine command, Path directory) throws IOException {
        Files.writeString(directory.resolve(ManualPage.name(command) + ".1"), ManualPage.of(command));
        for (CommandLine verb : command.getSubcommands().values()) {
            writePages(verb, directory);
        }
    }
}
