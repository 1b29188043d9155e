package org.fulcrum.runtime.member.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.junit.jupiter.api.Test;

class ApiJsonTest {
    private static Optional<NodeRelease> releaseIn(String node) {
        return ApiJson.read(JsonParser.parseString(node), NodeSnapshot.class).release();
    }

    @Test
    void nodeIsReadWithAndWithoutItsRelease() {
        assertEquals(Optional.empty(), releaseIn("{name: 'n1'}"));
        assertEquals(
                Optional.of(NodeRelease.V0_1),
                releaseIn("{name: 'n1', release: [" + ApiJson.write(NodeRelease.V0_1) + "]}"));
    }
}
