package org.fulcrum.runtime.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReleaseTest {

    @ParameterizedTest
    @CsvSource({"2,3,false", "3,4,true", "5,5,true", "1,9,true", "6,7,true", "7,8,false"})
    void rangesFitIfTheyOverlap(int min, int max, boolean fit) {
        NodeRelease one = new NodeRelease(1, 0, 4, 6);
        NodeRelease other = new NodeRelease(1, 1, min, max);
        assertEquals(fit, one.sharesProtocolWith(other));
        assertEquals(fit, other.sharesProtocolWith(one));
    }
}
