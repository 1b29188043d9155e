package org.fulcrum.runtime.core.balance;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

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

    private static final String DETACHED = "detached";
    private static final String FORBIDDEN = "forbidden";
    private static final String NO_NAMES = "none";
    private static final String AUTOMATION = "automation";
    private static final String AGGRESSIVENESS = "aggressiveness";
    private static final List<String> APPLIED_FIRST = List.of(AUTOMATION, AGGRESSIVENESS);
    private static final List<String> SET_BY_AGGRESSIVENESS =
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
        PolicyText.set(Parameters.DEFAULT, name + " " + value, 1);
        Map<String, String> others = new LinkedHashMap<>(settings);
        if (name.equals(AGGRESSIVENESS)) {
            SET_BY_AGGRESSIVENESS.forEach(others::remove);
        }
        others.put(name, value);
        others.remove(DETACHED, NO_NAMES);
        others.remove(FORBIDDEN, NO_NAMES);
        if (PartnerSettings.isKey(name)) {
            PartnerSettings.tidy(others, name);
        }
        Map<String, String> ordered = new LinkedHashMap<>();
        APPLIED_FIRST.stream().filter(others::containsKey).forEach(n -> ordered.put(n, others.get(n)));
        others.forEach(ordered::putIfAbsent);
        Policy changed = new Policy(ordered);
        PolicyText.parse(changed.text());
        return changed;
    }

    /**
     * Parses a text written by {@link #text} or by a person.
     *
     * @throws InvalidLineException if a line is invalid
     */
    public static Policy parse(String text) throws InvalidLineException {
        PolicyText.parse(text);
        Policy policy = NONE;
        for (String line : text.lines().toList()) {
            String bare = line.replaceFirst("#.*", "").strip();
            if (!bare.isEmpty()) {
                String[] words = bare.split("\\s+", -1);
                policy = policy.with(words[0], words[1]);
            }
        }
        return policy;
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
            return PolicyText.parse(text());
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
