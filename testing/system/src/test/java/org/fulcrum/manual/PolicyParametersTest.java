package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.views.policy.PolicyParameter;
import org.junit.jupiter.api.Test;

/** The console cannot use the policy module, so it has its own list of the parameters. */
class PolicyParametersTest {
    @Test
    void consoleHasEachParameterWithItsDefault() throws ReflectiveOperationException, InvalidLineException {
        for (int level = 1; level <= 5; level++) {
            Policy policy = Policy.NONE
                    .with("aggressiveness", Integer.toString(level))
                    .with("memoryThreshold", level == 5 ? "0.7" : "0.9");
            Map<String, String> real = new TreeMap<>();
            for (Record group : List.of(policy.parameters(), policy.parameters().limits())) {
                for (RecordComponent field : group.getClass().getRecordComponents()) {
                    real.put(
                            field.getName(),
                            field.getAccessor().invoke(group).toString().toLowerCase(Locale.ROOT));
                }
            }
            real.keySet().removeAll(List.of("automation", "limits"));

            assertEquals(
                    real,
                    PolicyParameter.ALL.stream()
                            .collect(Collectors.toMap(
                                    PolicyParameter::name,
                                    shown -> shown.valueIn(policy.settings(), policy.aggressiveness()))));
        }
    }
}
