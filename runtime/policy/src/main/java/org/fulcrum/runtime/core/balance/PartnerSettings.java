package org.fulcrum.runtime.core.balance;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.InvalidLineException;

/**
 * The settings of the policy that replace {@code site.partners} and {@code site.public} of the configuration. The keys
 * {@code partners} and {@code public} apply to all nodes; with {@code .NODE} appended, they apply to one node.
 */
public final class PartnerSettings {
    private static final String PARTNERS = "partners";
    private static final String PUBLIC = "public";
    private static final String CONFIGURED = "-";
    private static final String NONE = "none";
    private static final int MAX_PARTNERS = 32;
    private static final int MAX_NODE_KEYS = 256;
    private static final Pattern KEY = Pattern.compile("(partners|public)(?:\\.([A-Za-z0-9._-]{1,63}))?");

    private PartnerSettings() {}

    static boolean isKey(String name) {
        return KEY.matcher(name).matches();
    }

    /** Returns the node for which a key is meant; empty for all other keys. */
    public static Optional<String> nodeOf(String name) {
        Matcher key = KEY.matcher(Setting.nameOf(name));
        return key.matches() ? Optional.ofNullable(key.group(2)) : Optional.empty();
    }

    /** Throws {@link IllegalArgumentException} for a wrong value. */
    static void check(String name, String value) {
        if (value.equals(CONFIGURED)) {
            return;
        }
        if (name.startsWith(PUBLIC)) {
            if (!value.equals("yes") && !value.equals("no")) {
                throw new IllegalArgumentException(name + " must be yes or no, not '" + value + "'");
            }
            return;
        }
        List<String> sites = List.of(value.split(",", -1));
        if (sites.size() > MAX_PARTNERS
                || new HashSet<>(sites).size() < sites.size()
                || sites.size() > 1 && sites.contains(NONE)
                || !sites.stream()
                        .allMatch(site ->
                                PolicyText.SITE_NAME.matcher(site).matches() && !site.equals(Policy.ALL_SITES))) {
            throw new IllegalArgumentException(name + " must be 'none', or at most " + MAX_PARTNERS
                    + " different site names separated by commas, not '" + value + "'");
        }
    }

    /** Removes the settings that a key has just made needless. A key for all nodes replaces those for single nodes. */
    static void tidy(Map<String, String> settings, String changed) throws InvalidLineException {
        String forAll = changed.startsWith(PUBLIC) ? PUBLIC : PARTNERS;
        if (changed.equals(forAll)) {
            settings.keySet().removeIf(name -> name.startsWith(forAll + "."));
        }
        if (changed.equals(forAll) || !settings.containsKey(forAll)) {
            settings.remove(changed, CONFIGURED);
        }
        if (settings.keySet().stream().filter(name -> name.contains(".")).count() > MAX_NODE_KEYS) {
            throw new InvalidLineException(
                    1,
                    "at most " + MAX_NODE_KEYS
                            + " settings can name a single node; set the partners of all nodes first");
        }
    }

    /** Returns the ordered partners of a node; empty if its configuration applies. */
    public static Optional<List<String>> partnersOf(Policy policy, String node) {
        return value(policy, PARTNERS, node)
                .map(value -> value.equals(NONE) ? List.of() : List.of(value.split(",", -1)));
    }

    /** Returns whether a node must accept all sites; empty if its configuration applies. */
    public static Optional<Boolean> isPublic(Policy policy, String node) {
        return value(policy, PUBLIC, node).map("yes"::equals);
    }

    private static Optional<String> value(Policy policy, String key, String node) {
        Map<String, String> settings = policy.settings();
        return Optional.ofNullable(settings.getOrDefault(key + "." + node, settings.get(key)))
                .filter(value -> !value.equals(CONFIGURED));
    }
}
