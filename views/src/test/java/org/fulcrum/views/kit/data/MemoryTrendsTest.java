package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.junit.jupiter.api.Test;

class MemoryTrendsTest {
    /** Returns the trend after snapshots that are 2 s apart. */
    private static double trend(double... uses) {
        MemoryTrends trends = new MemoryTrends();
        Map<String, Double> latest = Map.of();
        for (int i = 0; i < uses.length; i++) {
            latest = trends.update(new ClusterBuilder()
                    .nodes(new NodeBuilder("n1").memoryUse(uses[i]).build())
                    .after(2L * i)
                    .build());
        }
        return latest.getOrDefault("n1", 0.0);
    }

    @Test
    void onlyALastingChangeIsATrend() {
        assertEquals(0.01, trend(0.2, 0.22, 0.24, 0.26, 0.28), 1e-6);
        assertEquals(-0.01, trend(0.9, 0.28, 0.26, 0.24, 0.22, 0.2), 1e-6);
        assertEquals(0, trend(0.2, 0.2, 0.2, 0.7, 0.7));
        assertEquals(0, trend(0.2, 0.3, 0.4));
    }
}
