package org.fulcrum.runtime.node.cli;

import picocli.CommandLine.Command;

@Command(
        name = "key",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "ACTION",
        description = "Creates, rotates and revokes the keys of the cluster.",
        subcommands = {KeyFileVerb.Create.class, KeyFileVerb.Export.class},
        footer = {"", "Examples:", "  fulcrum key new"})
final class KeyVerb {}
