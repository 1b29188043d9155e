package org.fulcrum.runtime.cli.program;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.job.DryRun;
import org.fulcrum.runtime.cli.job.ResetOption;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description =
                "Checks whether a job or a process can migrate. Shows the reasons, the memory to transfer, and the expected pause and duration.",
        footer = {
            "",
            "Without a target, it also shows what limits an MPI job, and why its ranks migrate or not.",
            "The process does not change. Exit status: 0 the process can move; 1 it cannot; 3 only some can.",
            "",
            "Examples:",
            "  fulcrum explain 4711          only the checks that do not depend on a target",
            "  fulcrum explain 4711 n2       move to node n2",
            "  fulcrum explain n3:4711 best  move to the best node; the home node of the process is n3"
        })
public final class ExplainVerb extends Verb {
    @Parameters(
            arity = "0..*",
            hideParamSyntax = true,
            paramLabel = "[JOB|PID|NODE:PID]... [NODE|home|best]",
            description =
                    "The jobs or processes, unless filters select them; then the target. In NODE:PID, NODE is the home node.")
    private List<String> words = List.of();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Option(names = "--nohup", description = "Detach a job from the terminals and pipes of its old node.")
    private boolean nohup;

    @Mixin
    private final ResetOption resets = new ResetOption();

    @Override
    protected int run(LocalClient node) throws IOException {
        NodeNames nodes = NodeNames.of(node);
        boolean hasTarget =
                words.size() > (filter.isSet() ? 0 : 1) && ProgramWords.isDestination(node, nodes, words.getLast());
        String to = hasTarget ? nodes.resolveDestination(words.getLast()) : null;
        List<String> programs = words.subList(0, words.size() - (hasTarget ? 1 : 0));
        Targets targets = filter.targets(this, node, programs);
        if ((nohup || resets.isSet()) && !targets.names().stream().allMatch(filter::meansJob)) {
            return fail(ExitStatus.USAGE, (nohup ? "--nohup" : "--reset-connections") + " requires --job");
        }
        return new DryRun(this, node, to, nohup, resets.isSet()).check(targets, filter::meansJob);
    }
}
