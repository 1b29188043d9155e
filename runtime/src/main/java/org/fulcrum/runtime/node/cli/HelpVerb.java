package org.fulcrum.runtime.node.cli;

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
}
