package org.fulcrum.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;

/** Without a common seed, two properties would get different values. */
class PropertySeedsTest {
    private static final int TRIES = 20;
    private static final List<Long> FIRST = new ArrayList<>();
    private static final List<Long> SECOND = new ArrayList<>();

    @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
    void firstPropertyGetsValues(@ForAll long value) {
        FIRST.add(value);
    }

    @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
    void secondPropertyGetsValues(@ForAll long value) {
        SECOND.add(value);
    }

    @AfterContainer
    static void bothPropertiesGotTheSameValues() {
        assertEquals(TRIES, FIRST.size());
        assertEquals(FIRST, SECOND);
    }
}
