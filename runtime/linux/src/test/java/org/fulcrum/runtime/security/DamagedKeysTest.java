package org.fulcrum.runtime.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;

/** Feeds the readers of keys and certificates with damaged and oversized input. */
class DamagedKeysTest {

    private static final ClusterKey KEY = ClusterKey.create();

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void certificates(@ForAll long seed) throws Exception {
        Damage.ofFile("ca.pem", KEY.exportAuthorities(), seed, IOException.class, Pem::certificates);
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void privateKeys(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "key.pem",
                Pem.text(KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate()),
                seed,
                IOException.class,
                Pem::privateKey);
    }

    @Property(tries = Damage.TRIES / 5, shrinking = ShrinkingMode.OFF)
    void clusterKeys(@ForAll long seed) throws Exception {
        Path valid = Files.createTempFile("cluster", ".key");
        try {
            KEY.replace(valid);
            Damage.ofFile("cluster.key", Files.readAllBytes(valid), seed, IOException.class, ClusterKey::read);
        } finally {
            Files.delete(valid);
        }
    }
}
