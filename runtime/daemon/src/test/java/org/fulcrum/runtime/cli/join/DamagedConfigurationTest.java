package org.fulcrum.runtime.cli.join;

import java.nio.file.Path;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.member.config.ConfigFile;

/** Feeds the reader and the editor of configurations with damaged and oversized input. */
class DamagedConfigurationTest {

    /** Has no address, because the reader would ask DNS for a damaged one. */
    private static final String VALID = """
            node.name = n1 # first
            people.admin = CAMPUS\\ann, \\
                "@hpc admins"
            state.directory="/var/lib/fulcrum"
            run.scratch=/scratch/a, /local
            timeout.peer=5m
            site.partners=b c
            cpu.hide=avx2
            speed=0.8
            automation=manual
            """;

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void configurations(@ForAll long seed) throws Exception {
        Damage.ofText(
                VALID,
                seed,
                InvalidFileException.class,
                text -> ConfigFile.parse(Path.of("c"), text + "\n\nbind.address=127.0.0.1"));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void changesOfConfigurations(@ForAll long seed) throws Exception {
        Damage.ofText(
                VALID,
                seed,
                Damage.Never.class,
                text -> new ConfigText(text).with("people.admin", "bob").with("speed", "1"));
    }
}
