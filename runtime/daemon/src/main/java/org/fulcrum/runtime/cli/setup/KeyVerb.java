package org.fulcrum.runtime.cli.setup;

import picocli.CommandLine.Command;

@Command(
        name = "key",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "ACTION",
        description = "Creates, rotates and revokes the keys of the cluster.",
        subcommands = {
            KeyFileVerb.Create.class,
            KeyPersonVerb.class,
            KeyRotateVerb.class,
            KeyForbidVerb.class,
            KeyAllowVerb.class,
            KeyStatusVerb.class,
            KeyFileVerb.Export.class
        },
        footer = {
            "",
            "Examples:",
            "  fulcrum key new",
            "  fulcrum key person ann --role operator",
            "  fulcrum key forbid n7"
        })
public final class KeyVerb {}
