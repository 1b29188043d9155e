package org.fulcrum.runtime.core.balance;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.fulcrum.runtime.input.InvalidLineException;

/**
 * The balance settings that people have changed. All other parameters have the values of {@link Parameters#DEFAULT}.
 *
 * @param settings value per parameter name; all names and values are valid. They are applied in the order of the map:
 *     automation, aggressiveness, then single parameters
 */
public record Policy(Map<String, String> settings) {
    /** Policy without changed settings. */
    public static final Policy NONE = new Policy(Map.of());

    /** Word that stands for all sites in the list of detached sites. */
    public static final String ALL_SITES = "all";

    /** The name of the change that resets settings. Its value is {@code all}, or names with commas between them. */
    public static final String RESET = "reset";

    /** Max length of a policy as text, which must fit into a message. */
    public static final int MAX_CHARS = 60_000;

    private static final String DETACHED = "detached";
    private static final String FORBIDDEN = "forbidden";
    private static final String NO_NAMES = "none";
    private static final String AUTOMATION = "automation";
    private static final String AGGRESSIVENESS = "aggressiveness";
    private static final List<String> APPLIED_FIRST = List.of(AUTOMATION, AGGRESSIVENESS);
    static final List<String> SET_BY_AGGRESSIVENESS =
            List.of("hysteresis", "margin", "payback", "residencyMillis", "movesInFlight");

    /** Copies the map and keeps its order. */
    public Policy {
        settings = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    }

    /**
     * Returns this policy with one more parameter set. The aggressiveness sets several parameters, so their earlier
     * values are removed.
     *
     * @throws InvalidLineException if the name or the value is invalid
     */
    public Policy with(String name, String value) throws InvalidLineException {
        return with(Setting.parse(name + " " + value, 1), 1);
    }

    private Policy with(Setting setting, int line) throws InvalidLineException {
        PolicyText.set(Parameters.DEFAULT, setting, line);
        String name = setting.name();
        Map<String, String> others = new LinkedHashMap<>(settings);
        if (name.equals(AGGRESSIVENESS)) {
            SET_BY_AGGRESSIVENESS.forEach(others::remove);
        }
        others.put(name, setting.value());
        others.remove(DETACHED, NO_NAMES);
        others.remove(FORBIDDEN, NO_NAMES);
        if (PartnerSettings.isKey(name)) {
            PartnerSettings.tidy(others, name);
        }
        Map<String, String> ordered = new LinkedHashMap<>();
        APPLIED_FIRST.stream().filter(others::containsKey).forEach(n -> ordered.put(n, others.get(n)));
        others.forEach(ordered::putIfAbsent);
        Policy changed = new Policy(ordered);
        changed.apply(line);
        return changed;
    }

    /**
     * Returns this policy without some settings, or with their values in {@code configured}. The word {@code all}
     * stands for all settings of the balance. It leaves the sites and the forbidden names as they are.
     */
    public Policy reset(String names, Policy configured) throws InvalidLineException {
        Set<String> removed = new HashSet<>();
        for (String typed : names.equals("all") ? PolicyText.NAMES : List.of(names.split(",", -1))) {
            String name = Setting.parse(typed + " 0", 1).name();
            if (!isAboutPeers(name)) {
                removed.add(name);
            } else if (!names.equals("all")) {
                throw new InvalidLineException(
                        1, name, "this setting cannot be reset; use `fulcrum site` or `fulcrum key allow`");
            }
        }
        Map<String, String> next = new LinkedHashMap<>();
        for (String name : APPLIED_FIRST) {
            Optional.ofNullable((removed.contains(name) ? configured : this).settings.get(name))
                    .ifPresent(value -> next.put(name, value));
        }
        settings.keySet().stream()
                .filter(name -> !removed.contains(name))
                .forEach(name -> next.putIfAbsent(name, settings.get(name)));
        Policy changed = new Policy(next);
        changed.apply(1);
        return changed;
    }

    /** Returns whether a setting concerns sites or certificates, and not the balance. */
    static boolean isAboutPeers(String name) {
        return name.equals(DETACHED) || name.equals(FORBIDDEN) || PartnerSettings.isKey(name);
    }

    private Parameters apply(int line) throws InvalidLineException {
        Parameters parameters = Parameters.DEFAULT;
        for (Map.Entry<String, String> entry : settings.entrySet()) {
            parameters = PolicyText.set(parameters, new Setting(entry.getKey(), entry.getValue()), line);
        }
        return parameters;
    }

    /**
     * Parses a text written by {@link #text} or by a person.
     *
     * @throws InvalidLineException if a line is invalid
     */
    public static Policy parse(String text) throws InvalidLineException {
        if (text.length() > MAX_CHARS) {
            throw new InvalidLineException(1, "the policy has more than " + MAX_CHARS + " characters");
        }
        Policy[] policy = {NONE};
        PolicyText.forEachLine(text, (line, number) -> policy[0] = policy[0].with(Setting.parse(line, number), number));
        return policy[0];
    }

    /** Returns the settings as text, one line {@code NAME VALUE} per setting. */
    public String text() {
        return settings.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue() + "\n")
                .collect(Collectors.joining());
    }

    /** Returns all balance parameters under this policy. */
    public Parameters parameters() {
        try {
            return apply(1);
        } catch (InvalidLineException impossible) {
            throw new IllegalStateException("a policy is made of valid settings", impossible);
        }
    }

    /** Returns the names of the detached sites. If all sites are detached, the set contains {@link #ALL_SITES}. */
    public Set<String> detached() {
        return detached(settings);
    }

    /** Returns the names of the detached sites from the settings of a policy, as {@link #detached()} does. */
    public static Set<String> detached(Map<String, String> settings) {
        String names = settings.get(DETACHED);
        return names == null ? Set.of() : Set.of(names.split(",", -1));
    }

    /** Returns whether a site is detached according to these names, which may contain {@link #ALL_SITES}. */
    public static boolean isDetached(Set<String> detached, String other) {
        return detached.contains(other) || detached.contains(ALL_SITES);
    }

    /** Returns the setting that detaches exactly these sites. All other sites become attached. */
    public static Map<String, String> detachedSetting(Collection<String> sites) {
        return Map.of(DETACHED, sites.isEmpty() ? NO_NAMES : String.join(",", new TreeSet<>(sites)));
    }

    /** Returns the setting that detaches one more site. {@link #ALL_SITES} also detaches sites that join later. */
    public Map<String, String> settingToDetach(String site) {
        Set<String> next = new TreeSet<>(detached());
        next.add(site);
        return detachedSetting(next.contains(ALL_SITES) ? Set.of(ALL_SITES) : next);
    }

    /**
     * Returns the setting that attaches a site and does not change the other sites. {@link #ALL_SITES} attaches all
     * sites.
     *
     * @param others names of all known other sites; if all sites are detached now, these stay detached by name
     */
    public Map<String, String> settingToAttach(String site, Collection<String> others) {
        Set<String> next = new TreeSet<>(detached());
        if (next.remove(ALL_SITES)) {
            next.addAll(others);
        }
        next.remove(site);
        return detachedSetting(site.equals(ALL_SITES) ? Set.of() : next);
    }

    /** Returns the names of the nodes and persons whose certificates are refused. */
    public Set<String> forbidden() {
        String names = settings.get(FORBIDDEN);
        return names == null ? Set.of() : Set.copyOf(List.of(names.split(",", -1)));
    }

    /** Returns the setting that forbids one more name, or allows a name again. */
    public Map<String, String> settingToForbid(String name, boolean forbid) {
        Set<String> next = new TreeSet<>(forbidden());
        if (forbid) {
            next.add(name);
        } else {
            next.remove(name);
        }
        return Map.of(FORBIDDEN, next.isEmpty() ? NO_NAMES : String.join(",", next));
    }

    /** Returns the aggressiveness level, from 1 to 5. */
    public int aggressiveness() {
        String level = settings.get(AGGRESSIVENESS);
        return level == null ? Aggressiveness.BALANCED.level() : Integer.parseInt(level);
    }
}
