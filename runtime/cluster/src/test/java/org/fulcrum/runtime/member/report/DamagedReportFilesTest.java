package org.fulcrum.runtime.member.report;

import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;

/** Feeds the readers of the stored speed and of user names with damaged and oversized input. */
class DamagedReportFilesTest {

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void speed(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "speed.json",
                "{\"speed\":1.5,\"processor\":\"p\",\"version\":1}",
                seed,
                Damage.Never.class,
                file -> new SpeedFile(file.resolveSibling(""), "p", 1)
                        .read()
                        .ifPresent(speed -> assertTrue(speed > 0)));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void users(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "passwd",
                "root:x:0:0::/root:/bin/sh\njörg:x:5001:100::/home/j:/bin/sh\n",
                seed,
                Damage.Never.class,
                file -> new UserNames(file).of(0));
    }
}
