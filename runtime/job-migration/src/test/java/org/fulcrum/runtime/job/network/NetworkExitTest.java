package org.fulcrum.runtime.job.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkExitTest {
    @Test
    void resolverAtTheLoopbackAddressIsReplacedByTheGateway() {
        assertEquals(
                Optional.of("#nameserver 192.0.2.1\nnameserver ::1\nnameserver 169.254.1.1\noptions edns0\n"),
                NetworkExit.forwardedResolvers(
                        "#nameserver 192.0.2.1\nnameserver ::1\nnameserver 127.0.0.53\noptions edns0\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# 127.0.0.53\nnameserver 192.0.2.1\n", "nameserver 192.0.2.1\nnameserver 127.0.0.1\n"})
    void partKeepsTheFileIfTheFirstResolverIsNotLocal(String ofNode) {
        assertEquals(Optional.empty(), NetworkExit.forwardedResolvers(ofNode));
    }

    @Test
    void settingThatForbidsUserNamespacesIsNamed() {
        assertEquals(
                "the cause is the sysctl kernel.apparmor_restrict_unprivileged_userns=1",
                NetworkExit.namespaceRemedy(_ -> "1"));
        assertEquals("check the node's security modules", NetworkExit.namespaceRemedy(_ -> ""));
    }
}
