package org.fulcrum.runtime.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "help",
        mixinStandardHelpOptions = true,
        description = "Shows the options and examples of a verb, or lists all verbs.")
final class HelpVerb implements Runnable {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "VERB", arity = "0..*", description = "The verb, such as migrate or key new.")
    private List<String> words = List.of();

    @Override
    public void run() {
        CommandLine own = Objects.requireNonNull(spec).commandLine();
        CommandLine command = own.getParent();
        for (String word : words) {
            CommandLine verb = command.getSubcommands().get(word);
            if (verb != null) {
                command = verb;
            } else if (!command.getSubcommands().isEmpty()) {
                throw new CommandLine.UnmatchedArgumentException(command, List.of(word));
            }
        }
        command.usage(own.getOut());
    }

    /** Returns the table of verbs. The script of a checkout prints the same file. */
    static String verbsByTask() {
        try (InputStream table = Objects.requireNonNull(HelpVerb.class.getResourceAsStream("verbs.txt"))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
