package org.fulcrum.runtime.jobmanager;

import java.util.Optional;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.member.config.NodeConfig;

/** Finds the checkpoint directory in the configuration of a node. */
public final class ConfiguredStore {
    private ConfiguredStore() {}

    /** Returns the checkpoint directory, if there is one. Accesses no file. */
    public static Optional<JobStore> of(NodeConfig config) {
        return config.checkpointDirectory()
                .map(directory ->
                        new JobStore(directory, config.sealKeys(), config.checkpointRules(), config.stateDirectory()));
    }
}
