package org.fulcrum.views.policy;

import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.views.kit.data.AutomationText;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/** The policy of the cluster as this console knows it. Does not use JavaFX. Calls one listener after every change. */
public final class PolicyModel {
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
    private @Nullable SnapshotIndex cluster;
    private Outcome outcome = Outcome.NONE;
    private String statusText = "";
    private Optional<Proposal> proposal = Optional.empty();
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
    public void apply(SnapshotIndex latest) {
        cluster = latest;
        updatePolicy(latest.snapshot().policy());
        listener.run();
    }

    private void updatePolicy(PolicySnapshot latest) {
        PolicySnapshot current = policy;
        if (current == null || latest.version() >= current.version()) {
            policy = latest;
        }
    }

    /** A change that waits for the user's confirmation. */
    record Proposal(String setting, PolicyChoice choice) {}

    /** Sets the change that waits for a confirmation. */
    void propose(Optional<Proposal> next) {
        proposal = next;
        listener.run();
    }

    Optional<Proposal> proposal() {
        return proposal;
    }

    /** Returns the question for the proposal, with its effect; empty without a proposal. */
    String question() {
        if (proposal.isEmpty() || cluster == null) {
            return "";
        }
        String setting = proposal.get().setting();
        PolicyChoice choice = proposal.get().choice();
        if (!setting.equals(PolicyChoice.AUTOMATION) && !setting.equals(PolicyChoice.AGGRESSIVENESS)) {
            return (setting.equals(PolicyChoice.RESET)
                            ? "Reset " + choice.value()
                            : "Change " + setting + " to " + PlainText.of(choice.value()))
                    + " on " + Formats.quantity(cluster.presentNodes().size(), "node") + "?\n" + choice.name() + ": "
                    + choice.effect();
        }
        int waiting = cluster.snapshot().recommendations().size();
        String now = !setting.equals(PolicyChoice.AUTOMATION)
                ? ""
                : !choice.value().equals("full")
                        ? " Programs that are away stay where they are."
                        : " " + Formats.quantity(waiting, "recommended move") + " would be made now.";
        return "Change the %s of %s%s to %s?\n%s%s"
                .formatted(
                        setting,
                        Formats.quantity(cluster.presentNodes().size(), "node"),
                        value(setting).isEmpty() ? "" : " from " + value(setting),
                        choice.value(),
                        setting.equals(PolicyChoice.AUTOMATION)
                                ? choice.effect()
                                : "A program moves to a node that is " + choice.effect() + ".",
                        now);
    }

    /** Returns why the user may not change the policy; empty if the user may. */
    Optional<String> refusal() {
        return Optional.ofNullable(cluster).flatMap(latest -> latest.access().refusalForPolicy());
    }

    /** Records that a change has been sent. */
    void changeSent(String change) {
        proposal = Optional.empty();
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
     * Returns the value of a setting; empty before the first snapshot. If nobody has set the automation, returns the
     * level that all nodes report, or else an empty text.
     */
    public String value(String setting) {
        if (setting.equals(PolicyChoice.AUTOMATION) && !isSet(setting)) {
            return Optional.ofNullable(cluster)
                    .flatMap(AutomationText::commonLevel)
                    .orElse("");
        }
        return Optional.ofNullable(policy)
                .map(p -> setting.equals(PolicyChoice.AGGRESSIVENESS)
                        ? Integer.toString(p.aggressiveness())
                        : p.settings().get(setting))
                .orElse("");
    }

    /** Returns the value of a parameter, which may be its default; empty before the first snapshot. */
    String valueOf(PolicyParameter parameter) {
        return policy == null ? "" : parameter.valueIn(policy.settings(), policy.aggressiveness());
    }

    /** Returns whether a user has set a setting. If not, each node uses its own configuration. */
    boolean isSet(String setting) {
        return policy != null && policy.settings().containsKey(setting);
    }

    /** Returns a sentence with the level of automation that nodes report; empty before the first snapshot. */
    public String reportedAutomation() {
        if (cluster == null) {
            return "";
        }
        return "Automation is " + AutomationText.of(cluster)
                + (isSet(PolicyChoice.AUTOMATION) ? "." : ", from the configuration of each node.");
    }

    /** Returns a sentence that says who changed the policy last, and when. */
    public String lastChange() {
        PolicySnapshot current = policy;
        if (current == null) {
            return "Waiting for information about the cluster…";
        }
        return current.version() == 0
                ? "The policy has never been changed: each node uses its own configuration. The marked"
                        + " aggressiveness is the default."
                : "Last changed by %s at %s (version %d)."
                        .formatted(
                                PlainText.of(current.changedBy()),
                                Formats.time(current.since(), zone),
                                current.version());
    }

    /** Returns the settings that this screen does not change, such as those about sites and forbidden names. */
    public Map<String, String> individualSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        if (policy != null) {
            settings.putAll(policy.settings());
        }
        settings.remove(PolicyChoice.AUTOMATION);
        settings.remove(PolicyChoice.AGGRESSIVENESS);
        PolicyParameter.ALL.forEach(parameter -> settings.remove(parameter.name()));
        return settings;
    }
}
