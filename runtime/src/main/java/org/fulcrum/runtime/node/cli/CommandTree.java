package org.fulcrum.runtime.node.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Builds the command line {@code fulcrum} with all its verbs. */
public final class CommandTree {
    private static final int SYNOPSIS_INDENT = "usage: ".length();

    private CommandTree() {}

    @Command(
            name = "fulcrum",
            mixinStandardHelpOptions = true,
            version = "fulcrum ${sys:fulcrum.version:-development}",
            synopsisSubcommandLabel = "VERB",
            description = "Moves running, unmodified Linux processes from one machine to another.",
            footer = {
                "",
                "For details about a verb, run fulcrum VERB --help.",
                "Exit status: 0 done, 1 refused or rolled back, 2 wrong usage, 69 no local node."
            })
    private static final class Root {}

    /** Returns the command line. The verb {@code node} calls {@code runner}. */
    public static CommandLine create(NodeRunner runner) {
        CommandLine run = new CommandLine(new RunVerb());
        run.setUnmatchedOptionsArePositionalParams(true).setStopAtPositional(true);
        CommandLine mpirun = new CommandLine(new MpirunVerb());
        mpirun.setUnmatchedOptionsArePositionalParams(true).setStopAtPositional(true);
        CommandLine root = new CommandLine(new Root())
                .addSubcommand(new NodeVerb(runner))
                .addSubcommand(run)
                .addSubcommand(mpirun)
                .addSubcommand(new PsVerb())
                .addSubcommand(new NodesVerb())
                .addSubcommand(new SitesVerb())
                .addSubcommand(new SiteVerb())
                .addSubcommand(new TopVerb())
                .addSubcommand(new MigrateVerb())
                .addSubcommand(new AdoptVerb())
                .addSubcommand(new ClassVerb())
                .addSubcommand(new ExplainVerb())
                .addSubcommand(new DrainVerb())
                .addSubcommand(new CordonVerb())
                .addSubcommand(new UndrainVerb())
                .addSubcommand(new KeyVerb())
                .addSubcommand(new JoinVerb())
                .addSubcommand(new EventsVerb())
                .addSubcommand(new SdkVerb())
                .addSubcommand(new PolicyVerb())
                .addSubcommand(new DecisionsVerb())
                .addSubcommand(new SimulateVerb());
        root.setUsageHelpWidth(120).setCaseInsensitiveEnumValuesAllowed(true);
        root.setParameterExceptionHandler((wrong, args) -> usage(wrong));
        root.setExecutionExceptionHandler((failed, command, parsed) -> {
            command.getErr().println("fulcrum: " + failed.getMessage());
            command.getErr().flush();
            return ExitStatus.REFUSED;
        });
        return root;
    }

    /** Prints the error and then the correct syntax. These are only two lines, so that the error stays visible. */
    private static int usage(CommandLine.ParameterException wrong) {
        CommandLine verb = wrong.getCommandLine();
        String synopsis = verb.getHelp().synopsis(SYNOPSIS_INDENT).strip();
        verb.getErr().println("fulcrum: " + wrong.getMessage());
        verb.getErr()
                .println("usage: %s; for details, run %s --help"
                        .formatted(synopsis, verb.getCommandSpec().qualifiedName()));
        verb.getErr().flush();
        return ExitStatus.USAGE;
    }
}
