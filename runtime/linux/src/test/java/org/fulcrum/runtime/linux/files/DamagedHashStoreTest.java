package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;

/** Feeds the reader of the stored hashes with damaged and oversized input. */
class DamagedHashStoreTest {

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void hashes(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "file-hashes",
                "fulcrum-file-hashes 1\nstamp " + "a".repeat(64) + "\n",
                seed,
                Damage.Never.class,
                file -> assertTrue(new HashStore(file).get("stamp").matches("([0-9a-f]{64})?")));
    }
}
