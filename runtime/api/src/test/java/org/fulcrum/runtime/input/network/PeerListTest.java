package org.fulcrum.runtime.input.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerListTest {
    private static List<InetAddress> resolve(String host) {
        return List.of(InetAddress.ofLiteral(host.equals("licences") ? "10.1.2.3" : host));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        27000                  | true
        27001                  | false
        26990-27009            | true
        licences               | true
        licences:443           | false
        443, 10.1.2.3:27000    | true
        10.1.2.4               | false
        10.1.2.0/30:27000      | true
        10.1.2.0/31            | false
        0.0.0.0/0              | true
        [::]/0                 | false
        /run/service           | false
        ''                     | false
        """)
    void peerIsFoundByHostAndPort(String list, boolean isListed) {
        assertEquals(
                isListed, PeerList.parse(list).has(InetAddress.ofLiteral("10.1.2.3"), 27_000, PeerListTest::resolve));
    }

    @Test
    void pathMustBeEqual() {
        assertTrue(PeerList.parse("443,/run/service").hasPath("/run/service"));
        assertFalse(PeerList.parse("443,/run").hasPath("/run/service"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0",
                "65536",
                "9-8",
                "host:",
                ":",
                "*",
                "10.0.0.0/33",
                "10.0.0.256",
                "::1",
                "http://host",
                "99999999999"
            })
    void invalidWordIsRefused(String word) {
        assertThrows(IllegalArgumentException.class, () -> PeerList.parse(word));
    }
}
