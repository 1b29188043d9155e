package org.fulcrum.runtime.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        mixinStandardHelpOptions = true,
        description = "Prints a script with which bash or zsh completes verbs and options.",
        footer = {"", "The package installs this script for bash.", "", "Example:", "  source <(fulcrum completion zsh)"
        })
final class CompletionVerb implements Runnable {
    enum Shell {
        bash,
        zsh
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "bash|zsh", arity = "0..1", description = "The shell (default: bash).")
    private Shell shell = Shell.bash;

    @Override
    public void run() {
        CommandLine own = Objects.requireNonNull(spec).commandLine();
        if (shell == Shell.zsh) {
            own.getOut().println("(( $+functions[compdef] )) || { autoload -U compinit && compinit; }");
        }
        own.getOut().print(AutoComplete.bash("fulcrum", own.getParent()));
        own.getOut().flush();
    }
}
