package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.input.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartnerSettingsTest {
    @Test
    void settingForANodeWinsUntilAllNodesGetANewOne() throws InvalidLineException {
        Policy policy = Policy.parse(Policy.NONE
                .with("partners", "b,c")
                .with("partners.n1", "none")
                .with("partners.n2", "-")
                .text());

        assertEquals(Optional.of(List.of()), PartnerSettings.partnersOf(policy, "n1"));
        assertEquals(Optional.empty(), PartnerSettings.partnersOf(policy, "n2"));
        assertEquals(Optional.of(List.of("b", "c")), PartnerSettings.partnersOf(policy, "n3"));
        assertEquals(Map.of("partners", "c"), policy.with("partners", "c").settings());
        assertEquals(Policy.NONE, policy.with("partners", "-"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"partners b,b", "partners b,none", "partners all", "partners b,", "public maybe", "partners. b"})
    void wrongSettingIsRefused(String line) {
        assertThrows(InvalidLineException.class, () -> Policy.parse(line));
    }
}
