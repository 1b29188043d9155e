package org.fulcrum.runtime.move.process;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;

/** Feeds the reader of the journal with damaged and oversized input. */
class DamagedJournalTest {

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void journal(@ForAll long seed) throws Exception {
        for (byte[] entry : List.of(
                JournalTest.encodeEntry(2, JournalTest.encodeUntaggedImage()),
                JournalTest.encodeEntry(4, JournalTest.encodeImage()))) {
            Damage.ofFile(
                    "journal/4711",
                    entry,
                    seed,
                    Damage.Never.class,
                    file -> new Journal(file.resolveSibling("").resolveSibling("")).read());
        }
    }
}
