package org.fulcrum.runtime.input.file;

import java.util.List;

/** The keys of the configuration, which nodes and consoles share. */
public final class ConfigKeys {
    /** All keys, in alphabetical order. */
    public static final List<String> ALL = List.of(
            "aggressiveness",
            "audit.file",
            "automation",
            "bind.address",
            "checkpoint.copy.limit",
            "checkpoint.directory",
            "checkpoint.key",
            "checkpoint.lease",
            "cluster.key",
            "cluster.name",
            "cluster.port",
            "cpu.hide",
            "kernel.hide",
            "metrics.address",
            "metrics.port",
            "node.name",
            "people.admin",
            "people.operator",
            "people.viewer",
            "reboot.check",
            "reboot.command",
            "reboot.timeout",
            "record.directory",
            "role",
            "run.accept",
            "run.directory",
            "run.home",
            "run.scratch",
            "security",
            "seeds",
            "site.gateways",
            "site.partners",
            "site.port",
            "site.public",
            "slurm.follow",
            "slurm.moves",
            "slurm.total.time",
            "slurm.movable",
            "speed",
            "state.directory",
            "stop.guests",
            "stop.own",
            "stream.port",
            "stream.protection",
            "stream.records",
            "timeout.peer",
            "timeout.reconnect",
            "tls.ca",
            "tls.certificate",
            "tls.key",
            "tls.sites",
            "warm.up");

    private ConfigKeys() {}
}
