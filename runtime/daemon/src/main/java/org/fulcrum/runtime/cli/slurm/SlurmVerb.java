package org.fulcrum.runtime.cli.slurm;

import picocli.CommandLine.Command;

@Command(
        name = "slurm",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "ACTION",
        description = "Enables or disables Fulcrum in the configuration of Slurm.",
        subcommands = {SlurmEnableVerb.class, SlurmDisableVerb.class},
        footer = {"", "Examples:", "  fulcrum slurm enable --partition pilot", "  fulcrum slurm disable --apply"})
public final class SlurmVerb {}
