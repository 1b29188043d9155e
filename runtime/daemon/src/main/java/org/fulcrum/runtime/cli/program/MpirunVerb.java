package org.fulcrum.runtime.cli.program;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "mpirun",
        mixinStandardHelpOptions = true,
        description = "Runs an Open MPI or MPICH job whose ranks can migrate. Same as fulcrum-mpirun.",
        footer = {
            "",
            "Each rank is a managed process. It moves alone, while the other ranks continue. All words except the",
            "flags of fulcrum-mpirun go to mpirun. Options of mpirun and OMPI_MCA_... variables in the environment",
            "take precedence over the settings of fulcrum-mpirun.",
            "",
            "Examples:",
            "  fulcrum mpirun -n 4 ./simulate input",
            "  fulcrum mpirun --best -n 8 ./render       each rank on the best node for it; home is this node",
            "  fulcrum mpirun --no-auto --host n1,n2 -n 2 ./pair",
            "  fulcrum mpirun --settings                 show the settings for the MPI, with reasons"
        })
public final class MpirunVerb implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "[FLAGS] MPIRUN-OPTIONS PROG ARGS",
            description =
                    "Flags of fulcrum-mpirun (--best, --no-auto, --other-clusters, --portable, --native, --or-else-run,"
                            + " --spread, --nodes LIST|N, --protect TIME, --protect-except PATH, --mpi=NAME, --rank,"
                            + " --settings), then the arguments of mpirun.")
    private List<String> words = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return new Launcher("fulcrum-mpirun", List.of("fulcrum-run")).run(words);
    }
}
