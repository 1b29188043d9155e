package org.fulcrum.runtime.scheduling;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.PartnerSettings;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the policy of the cluster as this member knows it. Each change gets a version number above all versions that
 * the changing member knows. The policy with the highest version applies to the whole cluster. If two policies have the
 * same version, the one from the member with the alphabetically later name applies. The policy is also stored in the
 * state directory, so it survives a shutdown of the whole cluster. Thread-safe.
 */
public final class PolicyKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyKeeper.class);
    private static final Comparator<VersionedPolicy> BY_VERSION =
            Comparator.comparingLong(VersionedPolicy::version).thenComparing(VersionedPolicy::node);

    private static final long RETRY_NANOS = 1_000_000_000;

    private final String self;
    private final Optional<PropertiesFile> file;
    private VersionedPolicy versionedPolicy;
    private Policy policy;
    private Policy configured;
    private Optional<String> saveFailure = Optional.empty();
    private volatile Parameters parameters;
    private volatile PartnerSites.Orders siteOrders = PartnerSites.Orders.NONE;
    private volatile Set<String> forbidden = Set.of();
    private Consumer<Set<String>> forbiddenListener = names -> {};

    /**
     * Reads the stored policy. If there is none, uses {@code initial}.
     *
     * @param stateDirectory directory for the policy file; empty if this member does not store the policy
     */
    public PolicyKeeper(String self, Optional<Path> stateDirectory, Policy initial) {
        this.self = self;
        this.configured = initial;
        this.file = stateDirectory.map(directory -> new PropertiesFile(directory, "policy.properties"));
        apply(initial, new VersionedPolicy(0, "", "", 0, initial.text()));
        file.filter(PropertiesFile::exists).ifPresent(this::read);
    }

    private void read(PropertiesFile source) {
        try {
            applyStored(source.read());
        } catch (InvalidFileException damaged) {
            String cause = "of " + damaged.getMessage();
            LOG.error(LogEvent.FILE_ERROR, "automation is manual until this node gets a new policy, because {}", cause);
            // Version 0 lets the policy of any other member replace this one.
            Policy manual = manualPolicy();
            apply(manual, new VersionedPolicy(0, "", cause, 0, manual.text()));
        }
    }

    private void applyStored(PropertyLines lines) throws InvalidFileException {
        try {
            apply(new VersionedPolicy(
                    number(lines, "version"),
                    lines.require("node"),
                    lines.require("by"),
                    number(lines, "sinceMillis"),
                    Policy.parse(lines.require("policy")).text()));
        } catch (InvalidLineException wrong) {
            throw lines.error("policy", wrong.problem());
        }
    }

    private static long number(PropertyLines lines, String key) throws InvalidFileException {
        String text = lines.require(key).strip();
        if (!text.matches("[0-9]{1,18}")) {
            throw lines.wrong(key, text, "a whole number");
        }
        return Long.parseLong(text);
    }

    private Policy manualPolicy() {
        try {
            return policy.with("automation", "manual");
        } catch (InvalidLineException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private void apply(VersionedPolicy next) throws InvalidLineException {
        apply(Policy.parse(next.text()), next);
    }

    private void apply(Policy parsed, VersionedPolicy next) {
        PartnerSites.Orders before = siteOrders;
        PartnerSites.Orders after = new PartnerSites.Orders(
                parsed.detached(),
                PartnerSettings.partnersOf(parsed, self),
                PartnerSettings.isPublic(parsed, self),
                before.by());
        siteOrders = after.equals(before)
                ? before
                : new PartnerSites.Orders(after.detached(), after.partners(), after.isPublic(), next.by());
        policy = parsed;
        parameters = policy.parameters();

        versionedPolicy = next;
        if (!forbidden.equals(policy.forbidden())) {
            forbidden = policy.forbidden();
            forbiddenListener.accept(forbidden);
        }
    }

    /** Calls a listener with the forbidden names, now and after each change. The listener must not block. */
    public synchronized void onForbiddenChange(Consumer<Set<String>> listener) {
        forbiddenListener = listener;
        listener.accept(forbidden);
    }

    /** Replaces the configured policy. It applies only until somebody changes the policy of the cluster. */
    public synchronized void setInitial(Policy initial) {
        configured = initial;
        if (versionedPolicy.version() == 0 && versionedPolicy.by().isEmpty()) {
            apply(initial, new VersionedPolicy(0, "", "", 0, initial.text()));
        }
    }

    /** Returns the current settings of the balance. */
    public Parameters parameters() {
        return parameters;
    }

    /** Returns what people have ordered for the relations of this member to other sites. */
    public PartnerSites.Orders siteOrders() {
        return siteOrders;
    }

    /** Returns the policy to send to other members; empty if the policy has never been changed. */
    public synchronized Optional<VersionedPolicy> versionedPolicy() {
        return versionedPolicy.version() == 0 ? Optional.empty() : Optional.of(versionedPolicy);
    }

    /**
     * Receives the policy of another member and stores it if it is newer. If this member's own policy is newer, returns
     * that policy.
     */
    public synchronized Optional<VersionedPolicy> receive(VersionedPolicy received) {
        int comparison = BY_VERSION.compare(received, versionedPolicy);
        if (comparison < 0) {
            return Optional.of(versionedPolicy);
        }
        if (comparison > 0) {
            try {
                apply(received);
                save();
                LOG.info(LogEvent.POLICY_CHANGED, "policy received, changed by {}: {}", received.by(), oneLine());
            } catch (InvalidLineException unreadable) {
                LOG.warn(
                        LogEvent.MESSAGE_DROPPED,
                        "ignoring the policy from {}, because it cannot be read: {}",
                        received.by(),
                        unreadable.getMessage());
            }
        }
        return Optional.empty();
    }

    /**
     * Changes the policy for the whole cluster.
     *
     * @param changes new values by parameter name; {@link Policy#RESET} names parameters to reset
     * @param by user and node that order the change
     * @throws OperatorException {@code bad-policy} if a name or value is invalid
     */
    public synchronized PolicySnapshot change(Map<String, String> changes, String by) throws OperatorException {
        try {
            Policy next = policy;
            for (Map.Entry<String, String> change : changes.entrySet()) {
                next = change.getKey().equals(Policy.RESET)
                        ? next.reset(change.getValue(), configured)
                        : next.with(change.getKey(), change.getValue());
            }
            if (next.text().length() > Policy.MAX_CHARS) {
                throw new OperatorException(
                        "bad-policy", "the policy would have more than " + Policy.MAX_CHARS + " characters");
            }
            if (next.forbidden().contains(self)) {
                throw new OperatorException("bad-policy", "node " + self + " cannot forbid itself; use another node");
            }
            apply(new VersionedPolicy(
                    versionedPolicy.version() + 1, self, by, System.currentTimeMillis(), next.text()));
        } catch (InvalidLineException wrong) {
            throw new OperatorException("bad-policy", wrong.problem());
        }
        save();
        LOG.info(LogEvent.POLICY_CHANGED, "policy changed by {}: {}", by, oneLine());
        return snapshot();
    }

    /**
     * Detaches another site or attaches it again. The state of the other sites does not change.
     *
     * @param site name of the site, or {@link Policy#ALL_SITES}
     * @param others names of all other known sites
     * @throws OperatorException {@code bad-policy} if the name is invalid
     */
    public synchronized PolicySnapshot changeAttachment(
            String site, SiteOrder order, Collection<String> others, String by) throws OperatorException {
        return change(
                switch (order) {
                    case DETACH -> policy.settingToDetach(site);
                    case ATTACH -> policy.settingToAttach(site, others);
                },
                by);
    }

    /** Returns the names of the nodes and persons whose certificates are refused. */
    public Set<String> forbidden() {
        return forbidden;
    }

    /** Forbids the node or person with a name, or allows it again. */
    public synchronized void changeForbidden(String name, boolean forbid, String by) throws OperatorException {
        change(policy.settingToForbid(name, forbid), by);
    }

    private String oneLine() {
        return policy.text().strip().replace("\n", ", ");
    }

    private void save() {
        if (file.isEmpty()) {
            return;
        }
        Properties properties = new Properties();
        properties.setProperty("version", Long.toString(versionedPolicy.version()));
        properties.setProperty("node", versionedPolicy.node());
        properties.setProperty("by", versionedPolicy.by());
        properties.setProperty("sinceMillis", Long.toString(versionedPolicy.sinceMillis()));
        properties.setProperty("policy", versionedPolicy.text());
        try {
            file.get().write(properties, "The policy of the cluster; `fulcrum policy` shows and changes it.");
            saveFailure = Optional.empty();
        } catch (IOException failed) {
            if (saveFailure.isEmpty()) {
                LOG.error(
                        LogEvent.FILE_ERROR,
                        "cannot write {}, trying again every second: {}",
                        file.get(),
                        TextFile.cause(failed));
                Thread.startVirtualThread(this::saveUntilDone);
            }
            saveFailure = Optional.of(TextFile.cause(failed));
        }
    }

    private void saveUntilDone() {
        do {
            LockSupport.parkNanos(RETRY_NANOS);
        } while (!saveAgain());
    }

    private synchronized boolean saveAgain() {
        if (saveFailure.isPresent()) {
            save();
        }
        return saveFailure.isEmpty();
    }

    /** Throws the error {@code not-kept} if the present policy is not on the disk. */
    public synchronized void requireStored() throws OperatorException {
        if (saveFailure.isPresent()) {
            throw new OperatorException(
                    "not-kept",
                    "the change applies, but node " + self + " cannot store it yet: " + saveFailure.get()
                            + "; the node tries again every second, and a restart before that may undo the change");
        }
    }

    /** Returns the policy for display. */
    public synchronized PolicySnapshot snapshot() {
        return new PolicySnapshot(
                parameters.automation().word(),
                policy.aggressiveness(),
                policy.settings(),
                versionedPolicy.version(),
                versionedPolicy.by(),
                Instant.ofEpochMilli(versionedPolicy.sinceMillis()));
    }
}
