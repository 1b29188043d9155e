package org.fulcrum.runtime.jobmanager.readiness;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SlurmRules;

/**
 * The facts and assumptions of a survey about its node.
 *
 * @param sharedDirectories directories on file systems that all nodes mount, besides the known file systems of networks
 * @param isConfigured whether the node has a configuration. Without one, the survey assumes a checkpoint directory.
 */
public record SurveySettings(
        String node,
        List<String> scratchDirectories,
        PeerList resetPeers,
        List<Path> sharedDirectories,
        SlurmRules slurm,
        boolean canStore,
        boolean isConfigured) {
    /**
     * Takes the settings from a configuration. If {@code isConfigured} is false, the configuration has the defaults.
     */
    public static SurveySettings of(NodeConfig config, boolean isConfigured, List<Path> sharedDirectories) {
        return new SurveySettings(
                config.name(),
                config.jobRules().scratchDirectories(),
                config.jobRules().resetPeers(),
                Stream.concat(config.checkpointDirectory().stream(), sharedDirectories.stream())
                        .toList(),
                config.slurm(),
                !isConfigured || config.checkpointDirectory().isPresent(),
                isConfigured);
    }
}
