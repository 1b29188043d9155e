package org.fulcrum.views.policy;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.jspecify.annotations.Nullable;

/** The policy of the cluster as this console knows it. Does not use JavaFX. Calls one listener after every change. */
public final class PolicyModel {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    /** State of the latest policy change that was ordered from this console. */
    public enum Outcome {
        /** No change has been ordered. */
        NONE,
        /** The order has been sent and not answered yet. */
        PENDING,
        /** The policy was changed. */
        CHANGED,
        /** The change was refused. */
        REFUSED
    }

    private final ZoneId zone;
    private @Nullable PolicySnapshot policy;
    private Outcome outcome = Outcome.NONE;
    private String statusText = "";
    private Runnable listener = () -> {};

    /** Creates an empty model that shows times in the given time zone. */
    public PolicyModel(ZoneId zone) {
        this.zone = zone;
    }

    /** Sets the listener that is called after every change. */
    public void onChange(Runnable newListener) {
        listener = newListener;
    }

    /** Applies a new snapshot. Ignores its policy if the answer to a change has already brought a newer version. */
    public void apply(ClusterSnapshot snapshot) {
        updatePolicy(snapshot.policy());
        listener.run();
    }

    private void updatePolicy(PolicySnapshot latest) {
        PolicySnapshot current = policy;
        if (current == null || latest.version() >= current.version()) {
            policy = latest;
        }
    }

    /** Records that a change has been sent. */
    void changeSent(String change) {
        outcome = Outcome.PENDING;
        statusText = "Changing " + change + "…";
        listener.run();
    }

    /** Records that a change was carried out. */
    void changeApplied(String change, PolicySnapshot latest) {
        updatePolicy(latest);
        outcome = Outcome.CHANGED;
        statusText = "Changed for all nodes: " + change + ".";
        listener.run();
    }

    /** Records why a change was refused. */
    void changeRefused(String change, String why) {
        outcome = Outcome.REFUSED;
        statusText = "Not changed: " + change + ". " + why;
        listener.run();
    }

    /** Returns the state of the latest change. */
    public Outcome outcome() {
        return outcome;
    }

    /** Returns the state of the latest change as text for the user; empty if there was no change. */
    public String statusText() {
        return statusText;
    }

    /**
     * Returns the value of {@link PolicyChoice#AUTOMATION} or {@link PolicyChoice#AGGRESSIVENESS}; empty before the
     * first snapshot.
     */
    public String value(String setting) {
        return Optional.ofNullable(policy)
                .map(p ->
                        setting.equals(PolicyChoice.AUTOMATION) ? p.automation() : Integer.toString(p.aggressiveness()))
                .orElse("");
    }

    /** Returns whether a user has ever changed the policy. If not, each node uses its own configuration. */
    boolean changedByUser() {
        return policy != null && policy.version() > 0;
    }

    /** Returns a sentence that says who changed the policy last, and when. */
    public String lastChange() {
        PolicySnapshot current = policy;
        if (current == null) {
            return "Waiting for information about the cluster…";
        }
        return current.version() == 0
                ? "The policy has never been changed: each node uses its own configuration. The marked values are the"
                        + " defaults."
                : "Last changed by %s at %s (version %d)."
                        .formatted(
                                PlainText.of(current.changedBy()),
                                TIME.format(current.since().atZone(zone)),
                                current.version());
    }

    /** Returns the policy parameters that were set individually, without automation and aggressiveness. */
    public Map<String, String> individualSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        if (policy != null) {
            settings.putAll(policy.settings());
        }
        settings.remove(PolicyChoice.AUTOMATION);
        settings.remove(PolicyChoice.AGGRESSIVENESS);
        return settings;
    }
}
