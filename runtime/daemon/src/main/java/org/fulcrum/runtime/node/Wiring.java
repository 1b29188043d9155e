package org.fulcrum.runtime.node;

import java.io.IOException;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.job.service.NodeJobMoves;
import org.fulcrum.runtime.linux.measure.CpuInfo;
import org.fulcrum.runtime.linux.sys.ActiveTimeouts;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;
import org.fulcrum.runtime.move.NodeEngine;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobReception;
import org.fulcrum.runtime.security.Credentials;

/** Creates the engine and connects it to the control plane. No other class does this. */
final class Wiring {
    private Wiring() {}

    /** Starts the engine with the settings from a node's configuration. */
    static EngineOpener.RunningEngine startEngine(NodeConfig config, Credentials credentials, Peers peers)
            throws IOException {
        ActiveTimeouts.set(config.timeouts());
        CpuFeatures cpu = CpuInfo.features().without(config.cpuHide());
        Path programs = ProgramDirectory.of(config);
        NodeEngine<NodeJobMoves> engine = NodeEngine.start(
                new EngineSettings(
                        config.name(),
                        config.cluster(),
                        config.bindAddress(),
                        config.streamPort(),
                        config.runDirectory(),
                        config.stateDirectory(),
                        programs,
                        cpu,
                        config.kernelHide(),
                        config.warmUp()),
                peers,
                credentials,
                config.security().protectsAllStreams(),
                NodeJobMoves::new);
        try {
            JobConnections connections = new JobConnections(config.name(), config.runDirectory());
            JobReception jobs = new JobReception(
                    engine.streamServer(),
                    config.bindAddress(),
                    programs,
                    config.socketPath(),
                    connections,
                    credentials::isForbidden);
            return new EngineOpener.RunningEngine(
                    engine, engine.streamServer(), cpu, jobs, connections, engine.jobMoves());
        } catch (IOException failed) {
            engine.stop(true);
            throw failed;
        }
    }
}
