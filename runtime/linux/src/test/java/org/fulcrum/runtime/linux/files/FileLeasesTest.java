package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

class FileLeasesTest {
    @Test
    void onlyWriteLeasesAreFound() {
        String locks = """
                1: LEASE  ACTIVE    WRITE 4711 fe:00:2146358 0 EOF
                2: LEASE  ACTIVE    READ  4711 fe:00:2146359 0 EOF
                3: POSIX  ADVISORY  WRITE 4712 fe:00:2146360 0 EOF
                3: -> POSIX  ADVISORY  WRITE 4713 fe:00:2146360 0 EOF
                4: LEASE  BREAKING  READ  4712 00:2d:17 0 EOF
                """;
        assertEquals(Set.of("fe:00:2146358"), FileLeases.of(locks).files());
    }
}
