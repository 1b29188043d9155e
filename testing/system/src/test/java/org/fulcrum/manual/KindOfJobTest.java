package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KindOfJobTest {
    @Test
    void labTestsKnowEachRowOfTheTable() {
        assertEquals(
                KindOfJob.rows(),
                Stream.of(KindOfJob.values()).map(KindOfJob::row).toList());
    }
}
