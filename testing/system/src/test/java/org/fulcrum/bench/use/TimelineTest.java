package org.fulcrum.bench.use;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

class TimelineTest {
    private static final NodeTimes EARLIER = new NodeTimes(7, 7, 7);
    private static final Timeline RUN = new Timeline(
            List.of("n1", "n2"),
            0.5,
            List.of(
                    new Timeline.Sample(0, List.of(EARLIER, NodeTimes.NONE)),
                    new Timeline.Sample(10, List.of(new NodeTimes(11, 7.5, 7.5), new NodeTimes(2, 0, 1)))),
            List.of(new Timeline.Pause("n1", "n2", 5, 0.25)));

    @Test
    void partsOfTheCapacityAddUp() {
        assertEquals(new NodeTimes(6, 0.5, 1.5), RUN.used());
        assertEquals(60, RUN.percentOf(RUN.used().jobs()), 1e-9);
        assertEquals(20, RUN.idlePercent(), 1e-9);
    }

    @Test
    void chartHasThreeLayersPerNode() throws Exception {
        String chart = TimelineChart.of(new LinkedHashMap<>(Map.of("first", RUN)));

        Document picture = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(chart.getBytes(StandardCharsets.UTF_8)));
        assertEquals(6, picture.getElementsByTagName("path").getLength());
        assertTrue(chart.contains("Jobs 60 %, idle 20 %, runtimes 15.0 %, calls 5.0 %; moves: 1,"), chart);
    }
}
