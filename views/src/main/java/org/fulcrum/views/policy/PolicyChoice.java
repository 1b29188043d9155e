package org.fulcrum.views.policy;

import java.util.List;

/**
 * One selectable value of a policy setting.
 *
 * @param value the value as stored in the policy
 * @param name name of the value as shown to the user
 * @param effect effect of the value, in one line
 */
public record PolicyChoice(String value, String name, String effect) {
    /** Name of the policy setting that defines which moves the cluster makes automatically. */
    public static final String AUTOMATION = "automation";

    /**
     * Name of the policy setting, 1 to 5, that defines how easily the cluster moves processes. A higher value allows
     * more moves at a time, and moves with a smaller advantage.
     */
    public static final String AGGRESSIVENESS = "aggressiveness";

    /** Name of the change whose value is a setting that returns to its default. */
    static final String RESET = "reset";

    /** The values of {@link #AUTOMATION}. */
    static final List<PolicyChoice> AUTOMATION_CHOICES = List.of(
            new PolicyChoice("manual", "Manual", "Nodes only recommend moves. The Decisions screen lists them."),
            new PolicyChoice(
                    "partial", "Partial", "Nodes place programs when they start. Later moves are only recommended."),
            new PolicyChoice("full", "Full", "Nodes place programs when they start, and move running programs."));

    /** The values of {@link #AGGRESSIVENESS}. The figures come from docs/engineers/balancing.md. */
    static final List<PolicyChoice> AGGRESSIVENESS_CHOICES = List.of(
            new PolicyChoice("1", "1  Reluctant", "at least 3 times as good, stays 60 s, 1 move at a time"),
            new PolicyChoice("2", "2  Careful", "at least 2 times as good, stays 20 s, 2 moves at a time"),
            new PolicyChoice("3", "3  Balanced", "at least 1.2 times as good, stays 3 s, 4 moves at a time"),
            new PolicyChoice("4", "4  Eager", "at least 1.1 times as good, stays 2 s, 6 moves at a time"),
            new PolicyChoice("5", "5  Restless", "better by any amount, stays 1 s, 8 moves at a time"));
}
