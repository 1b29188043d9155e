package org.fulcrum.runtime.cli.program;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = "Starts a program as a managed process. Same as fulcrum-run.",
        footer = {
            "",
            "The program runs at native speed until it is moved. Exit status: the exit status of the program.",
            "",
            "Examples:",
            "  fulcrum run -- xz -T2 big.tar",
            "  fulcrum run --native -- ./simulate   use all features of this CPU; other nodes may lack some",
            "  fulcrum run --best -- ./render       run on the best node for the program",
            "  fulcrum run --home best -- job.sh    remote start on the best node; needs a shared working directory",
            "  fulcrum run --protect 10m -- job.sh </dev/null >out 2>&1   restart from a checkpoint after a crash",
            "  fulcrum run --no-auto -- python3 compute.py"
        })
public final class RunVerb implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "[FLAGS] -- PROG ARGS",
            description = "Flags of fulcrum-run (--portable, --native, --best, --home best|here, --no-auto,"
                    + " --name NAME, --nodes LIST|N, --protect TIME, --protect-except PATH, --other-clusters,"
                    + " --or-else-run, --if-possible), then the program and its arguments.")
    private List<String> words = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return new Launcher("fulcrum-run", List.of()).run(words);
    }
}
