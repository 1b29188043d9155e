package org.fulcrum.runtime.linux.body;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.platform.KernelFeature;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries all features on the running kernel, which must allow user namespaces. */
class KernelFeaturesTest {
    @TempDir
    Path directory = Path.of("");

    @AfterEach
    void resetFeatures() {
        KernelFeatures.setLacking(Set.of());
    }

    @Test
    void kernelHasAllFeaturesOfItsRelease() throws IOException {
        assertEquals(List.of(), unexpectedlyMissing(NativePrograms.unpack("fulcrum-vessel", directory)));
    }

    /** Returns the missing features, without those of releases after the running kernel. */
    private static List<KernelFeature> unexpectedlyMissing(Path vessel) {
        int[] running = release(System.getProperty("os.version"));
        return KernelProbe.probe(Set.of(), vessel).stream()
                .filter(feature -> Arrays.compare(release(feature.since()), running) <= 0)
                .toList();
    }

    private static int[] release(String version) {
        return Arrays.stream(version.split("\\D+", -1))
                .limit(2)
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    @Test
    void hiddenFeatureCountsAsMissing() throws IOException {
        Path vessel = NativePrograms.unpack("fulcrum-vessel", directory);
        KernelProbe.probe(Set.of(KernelFeature.PAGEMAP_SCAN), vessel);
        assertFalse(KernelFeatures.has(KernelFeature.PAGEMAP_SCAN));
        assertTrue(KernelFeatures.has(KernelFeature.PIDFD_GETFD));
    }

    @Test
    void namespacesAreMissingWithoutVesselProgram() {
        assertEquals(List.of(KernelFeature.NAMESPACES), unexpectedlyMissing(directory.resolve("no-such-program")));
    }
}
