package org.fulcrum.runtime.move.rules;

import java.nio.file.Path;
import java.util.Set;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.platform.KernelFeature;

/**
 * Settings of a node's engine.
 *
 * @param nodeName name of this node
 * @param site site that this node belongs to
 * @param streamAddress address of this node's stream port, as other nodes reach it
 * @param streamPort number of the stream port; 0 selects any free port
 * @param runDirectory directory for the engine's files at run time
 * @param stateDirectory directory for data that survives a reboot
 * @param programDirectory directory for the helper programs that the engine unpacks and starts; its file system must
 *     allow execution
 * @param cpu processor features of this node that programs may choose to use
 * @param kernelHide kernel features that count as missing, even if the kernel has them
 * @param warmUp whether the engine moves a small test program when it starts, so that the first real move is fast
 */
public record EngineSettings(
        String nodeName,
        String site,
        String streamAddress,
        int streamPort,
        Path runDirectory,
        Path stateDirectory,
        Path programDirectory,
        CpuFeatures cpu,
        Set<KernelFeature> kernelHide,
        boolean warmUp) {
    /** Copies {@code kernelHide}. */
    public EngineSettings {
        kernelHide = Set.copyOf(kernelHide);
    }
}
