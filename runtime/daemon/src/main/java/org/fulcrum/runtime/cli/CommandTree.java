package org.fulcrum.runtime.cli;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Release;
import org.fulcrum.runtime.cli.cluster.CordonVerb;
import org.fulcrum.runtime.cli.cluster.DecisionsVerb;
import org.fulcrum.runtime.cli.cluster.DrainVerb;
import org.fulcrum.runtime.cli.cluster.EventsVerb;
import org.fulcrum.runtime.cli.cluster.NodesVerb;
import org.fulcrum.runtime.cli.cluster.PolicyVerb;
import org.fulcrum.runtime.cli.cluster.RebootVerb;
import org.fulcrum.runtime.cli.cluster.SimulateVerb;
import org.fulcrum.runtime.cli.cluster.SiteVerb;
import org.fulcrum.runtime.cli.cluster.SitesVerb;
import org.fulcrum.runtime.cli.cluster.StatusVerb;
import org.fulcrum.runtime.cli.cluster.TopVerb;
import org.fulcrum.runtime.cli.cluster.UndrainVerb;
import org.fulcrum.runtime.cli.job.CheckpointVerb;
import org.fulcrum.runtime.cli.job.HibernateVerb;
import org.fulcrum.runtime.cli.job.JobsVerb;
import org.fulcrum.runtime.cli.job.KillVerb;
import org.fulcrum.runtime.cli.job.ResolveVerb;
import org.fulcrum.runtime.cli.job.ResumeVerb;
import org.fulcrum.runtime.cli.job.UpdateVerb;
import org.fulcrum.runtime.cli.job.WaitVerb;
import org.fulcrum.runtime.cli.program.AdoptVerb;
import org.fulcrum.runtime.cli.program.CancelVerb;
import org.fulcrum.runtime.cli.program.ClassVerb;
import org.fulcrum.runtime.cli.program.ExplainVerb;
import org.fulcrum.runtime.cli.program.MigrateVerb;
import org.fulcrum.runtime.cli.program.MpirunVerb;
import org.fulcrum.runtime.cli.program.PsVerb;
import org.fulcrum.runtime.cli.program.RunVerb;
import org.fulcrum.runtime.cli.program.SdkVerb;
import org.fulcrum.runtime.cli.readiness.SurveyVerb;
import org.fulcrum.runtime.cli.setup.DoctorVerb;
import org.fulcrum.runtime.cli.setup.JoinVerb;
import org.fulcrum.runtime.cli.setup.KeyVerb;
import org.fulcrum.runtime.cli.setup.NodeRunner;
import org.fulcrum.runtime.cli.setup.NodeVerb;
import org.fulcrum.runtime.cli.setup.ReloadVerb;
import org.fulcrum.runtime.cli.slurm.SlurmVerb;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Builds the command line {@code fulcrum} with all its verbs. */
public final class CommandTree {

    private CommandTree() {}

    @Command(
            name = "fulcrum",
            mixinStandardHelpOptions = true,
            synopsisSubcommandLabel = "VERB",
            description = "Live migration, checkpoint/restart and load balancing for Linux and MPI jobs.",
            commandListHeading = "%n",
            footer = {
                "",
                "Run fulcrum help VERB for options and examples.",
                "The verb console needs the package fulcrum-console.",
                "Exit status: 0 done, 1 refused or rolled back, 2 wrong usage, 3 partly done,",
                "69 no local node, 74 output not written."
            })
    private static final class Root {}

    /**
     * Returns the command line. The verb {@code node} calls {@code runner}. With arguments, it has only the verbs that
     * they need.
     */
    public static CommandLine create(NodeRunner runner, String... args) {
        return withNeededVerbs(verbs(runner, false), args);
    }

    private static CommandLine withNeededVerbs(Map<String, Supplier<Object>> verbs, String... args) {
        // These two verbs describe the others.
        Supplier<Object> named = args.length == 0 || args[0].matches("help|completion") ? null : verbs.get(args[0]);
        return withVerbs(named == null ? verbs.values() : List.of(named));
    }

    /**
     * Runs a command and returns its exit status. Builds only the verb that the command names, because reading the
     * annotations of all verbs takes longer than most commands.
     */
    public static int execute(NodeRunner runner, String... args) {
        if (List.of(args).equals(List.of("--version"))) {
            return withVerbs(List.of()).execute(args);
        }
        CommandLine root = withNeededVerbs(verbs(runner, true), args);
        if (args.length < 2 || !args[0].startsWith("-")) {
            return root.execute(args);
        }
        try {
            return root.execute(LeadingFlags.moveBehindVerb(List.of(args), root).toArray(String[]::new));
        } catch (CommandLine.ParameterException wrong) {
            return UsageErrors.printUsageError(wrong);
        }
    }

    /**
     * Returns the verbs by name, in the order of the manual page. Only a verb that owns the process may catch signals.
     */
    private static Map<String, Supplier<Object>> verbs(NodeRunner runner, boolean ownsProcess) {
        Map<String, Supplier<Object>> verbs = new LinkedHashMap<>();
        verbs.put("node", () -> new NodeVerb(runner));
        verbs.put("join", JoinVerb::new);
        verbs.put("reload", ReloadVerb::new);
        verbs.put("doctor", DoctorVerb::new);
        verbs.put("survey", SurveyVerb::new);
        verbs.put("slurm", SlurmVerb::new);
        verbs.put("run", () -> passingOptionsOn(new RunVerb()));
        verbs.put("mpirun", () -> passingOptionsOn(new MpirunVerb()));
        verbs.put("status", StatusVerb::new);
        verbs.put("ps", PsVerb::new);
        verbs.put("jobs", JobsVerb::new);
        verbs.put("wait", WaitVerb::new);
        verbs.put(
                "kill",
                () -> new CommandLine(new KillVerb())
                        .setUnmatchedOptionsArePositionalParams(true)
                        .setPosixClusteredShortOptionsAllowed(false));
        verbs.put("checkpoint", CheckpointVerb::new);
        verbs.put("update", UpdateVerb::new);
        verbs.put("hibernate", () -> new HibernateVerb(ownsProcess));
        verbs.put("resume", () -> new ResumeVerb(ownsProcess));
        verbs.put("resolve", ResolveVerb::new);
        verbs.put("nodes", NodesVerb::new);
        verbs.put("sites", SitesVerb::new);
        verbs.put("site", SiteVerb::new);
        verbs.put("top", TopVerb::new);
        verbs.put("migrate", () -> new MigrateVerb(ownsProcess));
        verbs.put("cancel", CancelVerb::new);
        verbs.put("adopt", AdoptVerb::new);
        verbs.put("class", ClassVerb::new);
        verbs.put("explain", ExplainVerb::new);
        verbs.put("drain", DrainVerb::new);
        verbs.put("cordon", CordonVerb::new);
        verbs.put("undrain", UndrainVerb::new);
        verbs.put("reboot", RebootVerb::new);
        verbs.put("key", KeyVerb::new);
        verbs.put("events", EventsVerb::new);
        verbs.put("sdk", SdkVerb::new);
        verbs.put("policy", PolicyVerb::new);
        verbs.put("decisions", DecisionsVerb::new);
        verbs.put("simulate", SimulateVerb::new);
        verbs.put("help", HelpVerb::new);
        verbs.put("completion", CompletionVerb::new);
        return verbs;
    }

    private static CommandLine passingOptionsOn(Object verb) {
        return new CommandLine(verb)
                .setUnmatchedOptionsArePositionalParams(true)
                .setStopAtPositional(true);
    }

    private static CommandLine withVerbs(Collection<Supplier<Object>> verbs) {
        CommandLine root = new CommandLine(new Root());
        root.getHelpSectionMap()
                .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> HelpVerb.verbsByTask());
        verbs.forEach(verb -> root.addSubcommand(verb.get()));
        addVersion(root);
        root.setExpandAtFiles(false).setUsageHelpWidth(120).setCaseInsensitiveEnumValuesAllowed(true);
        root.setParameterExceptionHandler((wrong, _) -> UsageErrors.printUsageError(wrong));
        root.setExecutionExceptionHandler((failed, command, _) -> UsageErrors.printFailure(failed, command));
        return root;
    }

    private static void addVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(() ->
                new String[] {"fulcrum " + Release.current().describe()});
        command.getSubcommands().values().forEach(CommandTree::addVersion);
    }
}
