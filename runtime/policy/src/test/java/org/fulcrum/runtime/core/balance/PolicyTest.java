package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.input.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyTest {
    @Test
    void emptyPolicyHasDefaultParameters() {
        assertEquals(Parameters.DEFAULT, Policy.NONE.parameters());
        assertEquals(3, Policy.NONE.aggressiveness());
        assertEquals("", Policy.NONE.text());
    }

    @Test
    void settingsApplyInFixedOrderRegardlessOfInputOrder() throws Exception {
        Policy policy = Policy.NONE
                .with("memoryThreshold", "0.8")
                .with("aggressiveness", "4")
                .with("hysteresis", "1.5")
                .with("automation", "partial");
        assertEquals(
                List.of("automation", "aggressiveness", "memoryThreshold", "hysteresis"),
                List.copyOf(policy.settings().keySet()));
        assertEquals(Automation.PARTIAL, policy.parameters().automation());
        assertEquals(1.5, policy.parameters().hysteresis());
        assertEquals(Aggressiveness.EAGER.payback, policy.parameters().payback());
        assertEquals(policy, Policy.parse(policy.text()));
    }

    @Test
    void aggressivenessReplacesEarlierSettingsThatItControls() throws Exception {
        Policy policy = Policy.NONE.with("hysteresis", "9").with("room", "0.7").with("aggressiveness", "2");
        assertEquals(
                List.of("aggressiveness", "room"), List.copyOf(policy.settings().keySet()));
        assertEquals(2, policy.aggressiveness());
    }

    @Test
    void detachingOrAttachingOneSiteKeepsSettingOfOthers() throws Exception {
        Policy b = Policy.parse("detached b\n");
        assertEquals(Map.of("detached", "b,c"), b.settingToDetach("c"));
        assertEquals(Map.of("detached", "all"), b.settingToDetach(Policy.ALL_SITES));
        assertEquals(Map.of("detached", "none"), b.settingToAttach("b", Set.of("b", "c")));
        assertEquals(Map.of("detached", "b"), b.settingToAttach("c", Set.of("b", "c")));
        Policy all = Policy.parse("detached all\n");
        assertEquals(Map.of("detached", "all"), all.settingToDetach("b"), "all already includes site b");
        assertEquals(Map.of("detached", "c"), all.settingToAttach("b", Set.of("b", "c")));
        assertEquals(Map.of("detached", "none"), all.settingToAttach(Policy.ALL_SITES, Set.of("b", "c")));
    }

    @Test
    void sitesAreDetachedAndAttachedAgain() throws Exception {
        Map<String, String> both = Policy.detachedSetting(Set.of("c", "b"));
        assertEquals(Map.of("detached", "b,c"), both);
        Policy policy = Policy.parse("detached b,c\n");
        assertEquals(Set.of("b", "c"), policy.detached());
        assertEquals(Parameters.DEFAULT, policy.parameters(), "detached sites do not change the parameters");
        assertEquals(Map.of("detached", "none"), Policy.detachedSetting(Set.of()));
        Policy attached = policy.with("detached", "none");
        assertEquals(Set.of(), attached.detached());
        assertEquals(Policy.NONE, attached);
    }

    @Test
    void errorsNameInvalidParameterValueOrLine() {
        InvalidLineException unknown =
                assertThrows(InvalidLineException.class, () -> Policy.NONE.with("agressiveness", "2"));
        assertTrue(String.valueOf(unknown.getMessage()).contains("unknown parameter; did you mean aggressiveness?"));
        InvalidLineException level =
                assertThrows(InvalidLineException.class, () -> Policy.NONE.with("aggressiveness", "6"));
        assertTrue(String.valueOf(level.getMessage()).contains("1 to 5, not 6"));
        InvalidLineException second =
                assertThrows(InvalidLineException.class, () -> Policy.parse("automation full\nmargin much\n"));
        assertTrue(String.valueOf(second.getMessage()).startsWith("line 2: "), second::getMessage);
    }

    /** Nodes of earlier releases must be able to read the stored text. */
    @ParameterizedTest
    @CsvSource({
        "AUTOMATION, Manual, automation manual",
        "residencymillis, 5m, residencyMillis 300000",
        "pauseMillis, 500 ms, pauseMillis 500",
        "megabytesPerSecond, 1 GB/s, megabytesPerSecond 1000",
        "memoryThreshold, 95%, memoryThreshold 0.95",
        "Public.N1, ON, public.N1 yes"
    })
    void settingIsStoredInItsPlainSpelling(String name, String value, String line) throws InvalidLineException {
        assertEquals(line + "\n", Policy.NONE.with(name, value).text());
    }

    @Test
    void resetKeepsSitesAndForbiddenNames() throws InvalidLineException {
        Policy changed =
                Policy.parse("automation full\naggressiveness 5\nmargin 0.2\nforbidden n7\ndetached b\npartners c");
        Policy configured = Policy.parse("automation partial");
        assertEquals(
                "automation partial\nforbidden n7\ndetached b\npartners c\n",
                changed.reset("all", configured).text());
        assertEquals(
                changed.text().replace("margin 0.2\n", ""),
                changed.reset("Margin", configured).text());
        assertThrows(InvalidLineException.class, () -> changed.reset("forbidden", configured));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,a", "a,,b", "a b", "a\nforbidden none"})
    void wrongListOfSitesIsRefused(String sites) {
        assertEquals(
                "detached: the value must be 'none', 'all' or site names separated by commas, not '" + sites + "'",
                assertThrows(InvalidLineException.class, () -> Policy.NONE.with("detached", sites))
                        .problem());
    }
}
