package org.fulcrum.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Release;
import org.junit.jupiter.api.Test;

class ReleaseTest {
    @Test
    void currentReleaseHasTheVersionOfTheBuild() {
        String version = Release.current().version();
        assertTrue(version.startsWith(NodeRelease.CURRENT.number() + "."), version);
    }
}
