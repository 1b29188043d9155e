package org.fulcrum.runtime.node.config;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.CpuFeature;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.InvalidLineException;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.job.JobRules;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.Durations;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.NearestWord;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.fulcrum.runtime.platform.TextFile;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SecuritySettings;

/**
 * Reads a {@link NodeConfig} from a properties file. Unknown keys are errors, because most of them are typing errors.
 */
public final class ConfigFile {
    private static final Set<String> KEYS = Set.of(
            "node.name",
            "bind.address",
            "cluster.name",
            "cluster.port",
            "stream.port",
            "seeds",
            "run.home",
            "run.accept",
            "run.scratch",
            "run.directory",
            "state.directory",
            "role",
            "warm.up",
            "speed",
            "cpu.hide",
            "kernel.hide",
            "automation",
            "aggressiveness",
            "site.partners",
            "site.public",
            "site.gateways",
            "site.port",
            "slurm.moves",
            "stop.guests",
            "stop.own",
            "timeout.peer",
            "timeout.reconnect",
            "record.directory",
            "metrics.port",
            "metrics.address",
            "security",
            "cluster.key",
            "tls.certificate",
            "tls.key",
            "tls.ca",
            "tls.sites",
            "stream.protection",
            "people.admin",
            "people.operator",
            "people.viewer",
            "audit.file");
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final int MAX_SHOWN_CHARS = 100;
    private static final int MIN_TIMEOUT_SECONDS = 10;
    private static final int MAX_TIMEOUT_SECONDS = 86_400;
    private static final String DECIMAL = "[0-9]{1,6}(\\.[0-9]{1,6})?";
    private static final Set<String> RESERVED_SITES = Set.of(Policy.ALL_SITES, "none");
    private static final Set<String> RESERVED_NAMES = Set.of("home", "best");

    private final Path file;
    private final ConfigEntries entries;

    private ConfigFile(Path file, ConfigEntries entries) {
        this.file = file;
        this.entries = entries;
    }

    /** Reads and checks the file. */
    public static NodeConfig read(Path file) throws ConfigException {
        return open(file).config();
    }

    /** Reads the file without checking it. */
    static ConfigFile open(Path file) throws ConfigException {
        try {
            return of(file, TextFile.read(file));
        } catch (IOException unreadable) {
            throw new ConfigException(file, "cannot be read: " + TextFile.cause(unreadable));
        }
    }

    /** Checks a text that is, or will become, the content of the file. */
    public static NodeConfig parse(Path file, String text) throws ConfigException {
        return of(file, text).config();
    }

    private static ConfigFile of(Path file, String text) throws ConfigException {
        return new ConfigFile(file, ConfigEntries.parse(file, text));
    }

    /** Returns the values of the keys that the file sets. */
    Map<String, String> values() {
        return entries.all().stream()
                .collect(Collectors.toMap(ConfigEntries.Entry::key, ConfigEntries.Entry::value, (_, last) -> last));
    }

    NodeConfig config() throws ConfigException {
        for (ConfigEntries.Entry entry : entries.all()) {
            if (!KEYS.contains(entry.key())) {
                throw new ConfigException(
                        file,
                        entry.line(),
                        PlainText.shortened(entry.key(), MAX_SHOWN_CHARS) + ": unknown key; "
                                + NearestWord.among(KEYS, entry.key())
                                        .map(near -> "did you mean " + near + "?")
                                        .orElse("known keys are " + String.join(", ", new TreeSet<>(KEYS))));
            }
        }
        List<Seed> seeds = seeds("seeds", Seed.DEFAULT_PORT);
        String address = bindAddress(seeds);
        String cluster = matching("cluster.name", "fulcrum", NAME, "letters, digits, '.', '_', '-', at most 63");
        if (RESERVED_SITES.contains(cluster)) {
            throw wrong("cluster.name", cluster, "another name, because `fulcrum site detach` uses this word");
        }
        return new NodeConfig(
                name(),
                address,
                cluster,
                port("cluster.port", Seed.DEFAULT_PORT),
                port("stream.port", Seed.DEFAULT_PORT + 1),
                seeds,
                path("run.directory").orElse(DefaultPaths.runDirectory()),
                path("state.directory").orElse(DefaultPaths.stateDirectory()),
                isObserver(),
                isOn("warm.up", true, "yes or no"),
                speed(),
                cpuHide(),
                kernelHide(),
                policy(),
                partners(cluster),
                isOn("site.public", false, "yes or no"),
                gateway(address),
                new NodeConfig.StopRules(
                        word("stop.guests", "move", "move|home", "move or home").equals("move"),
                        word("stop.own", "home", "home|stay", "home or stay").equals("stay")),
                path("record.directory"),
                jobRules(),
                security(),
                metrics(address),
                new OutageTimeouts(
                        seconds("timeout.peer", OutageTimeouts.DEFAULT.peer()),
                        seconds("timeout.reconnect", OutageTimeouts.DEFAULT.reconnect())),
                word("slurm.moves", "allocation", "allocation|site", "allocation or site")
                        .equals("site"));
    }

    private Duration seconds(String key, Duration defaultValue) throws ConfigException {
        String expected = "a number of seconds from " + MIN_TIMEOUT_SECONDS + " to " + MAX_TIMEOUT_SECONDS
                + ", or a time such as 5m";
        String text = value(key, Long.toString(defaultValue.toSeconds()));
        long seconds = Durations.parse(text.matches("[0-9]+") ? text + "s" : text)
                .filter(time -> time.toMillisPart() == 0)
                .map(Duration::toSeconds)
                .orElse(0L);
        if (seconds < MIN_TIMEOUT_SECONDS || seconds > MAX_TIMEOUT_SECONDS) {
            throw wrong(key, text, expected);
        }
        return Duration.ofSeconds(seconds);
    }

    private Optional<InetSocketAddress> metrics(String bindAddress) throws ConfigException {
        if (word("metrics.port", "off", "off|[1-9][0-9]*", "a TCP port or off").equals("off")) {
            return Optional.empty();
        }
        InetSocketAddress address =
                new InetSocketAddress(value("metrics.address", bindAddress), port("metrics.port", 0));
        if (address.isUnresolved()) {
            throw wrong("metrics.address", address.getHostString(), "an IP address of this machine");
        }
        return Optional.of(address);
    }

    private SecuritySettings security() throws ConfigException {
        Map<Role, List<String>> roles = new EnumMap<>(SecuritySettings.DEFAULT.roles());
        roles.replaceAll((role, defaults) ->
                entries.get("people." + role.word()).isPresent() ? words("people." + role.word()) : defaults);
        return new SecuritySettings(
                keySource(),
                path("tls.sites").orElse(SecuritySettings.DEFAULT.sitesDirectory()),
                word("stream.protection", "sites", "sites|all", "sites or all").equals("all"),
                roles,
                path("audit.file"));
    }

    private Optional<KeySource> keySource() throws ConfigException {
        if (!isOn("security", true, "on or off")) {
            word("stream.protection", "sites", "sites", "removed, because security=off encrypts nothing");
            return Optional.of(new KeySource.None());
        }
        if (Stream.of("tls.certificate", "tls.key", "tls.ca")
                .allMatch(key -> value(key, "").isEmpty())) {
            return path("cluster.key").map(KeySource.KeyFile::new);
        }
        matching("cluster.key", "", "", "removed, because tls.certificate, tls.key and tls.ca replace it");
        return Optional.of(new KeySource.PemFiles(pemFile("tls.certificate"), pemFile("tls.key"), pemFile("tls.ca")));
    }

    private Path pemFile(String key) throws ConfigException {
        return path(key)
                .orElseThrow(() -> wrong(key, "", "a PEM file; set tls.certificate, tls.key and tls.ca together"));
    }

    /** Removes quotes around a path. A node cannot know whose home directory {@code ~} means. */
    private Optional<Path> path(String key) throws ConfigException {
        String text = value(key, "").replaceFirst("^([\"'])(.*)\\1$", "$2");
        if (text.matches("(?s)[~$\"'].*|.*\\x00.*")) {
            throw wrong(key, text, "a full path; the node expands neither ~ nor variables");
        }
        return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
    }

    private JobRules jobRules() throws ConfigException {
        String home = word("run.home", "here", "here|best", "here or best");
        String accept = word("run.accept", "users", "none|users|all", "none, users or all");
        return new JobRules(
                home.equals("best"),
                JobRules.Acceptance.valueOf(accept.toUpperCase(Locale.ROOT)),
                scratchDirectories());
    }

    private List<String> scratchDirectories() throws ConfigException {
        String text = value("run.scratch", "");
        List<String> all = Stream.concat(
                        JobRules.DEFAULT.scratchDirectories().stream(),
                        Stream.of(text.split(","))
                                .map(String::strip)
                                .filter(word -> !word.isEmpty())
                                .map(word -> word.replaceFirst("/$", "")))
                .distinct()
                .toList();
        if (all.stream()
                .anyMatch(path -> !path.matches("(/\\w[\\w.-]*)+")
                        || all.stream().anyMatch(other -> path.startsWith(other + "/")))) {
            throw wrong(
                    "run.scratch", text, "absolute paths separated by commas, none inside another scratch directory");
        }
        return all;
    }

    private List<String> partners(String localSite) throws ConfigException {
        List<String> partners = words("site.partners");
        for (String partner : partners) {
            boolean valid = partner.matches(NAME) && !RESERVED_SITES.contains(partner);
            if (!valid || partner.equals(localSite) || partners.indexOf(partner) != partners.lastIndexOf(partner)) {
                throw wrong(
                        "site.partners",
                        partner,
                        "the cluster.name of another site, each site once, in order of preference");
            }
        }
        if (partners.size() > NodeReport.MAX_PARTNERS) {
            throw wrong("site.partners", partners.size() + " sites", "at most " + NodeReport.MAX_PARTNERS);
        }
        return partners;
    }

    private Optional<RelaySettings> gateway(String address) throws ConfigException {

        int port = port("site.port", RelaySettings.DEFAULT_PORT);
        List<Seed> gateways = seeds("site.gateways", port);
        boolean candidate =
                gateways.stream().anyMatch(g -> g.port() == port && OwnAddress.resolvesTo(g.host(), address));
        return gateways.isEmpty() ? Optional.empty() : Optional.of(new RelaySettings(candidate, port, gateways));
    }

    private String name() throws ConfigException {
        String name =
                matching("node.name", DefaultPaths.hostName(), NAME, "letters, digits, '.', '_', '-', at most 63");
        if (RESERVED_NAMES.contains(name)) {
            throw wrong("node.name", name, "another name, because `fulcrum migrate` uses this word");
        }
        return name;
    }

    private String bindAddress(List<Seed> seeds) throws ConfigException {
        String text = value("bind.address", "auto");
        try {
            return text.equals("auto")
                    ? OwnAddress.localAddressTo(seeds)
                    : InetAddress.getByName(text).getHostAddress();
        } catch (IOException unknown) {
            throw wrong("bind.address", text, "an IP address of this machine: " + unknown.getMessage());
        }
    }

    private List<Seed> seeds(String key, int defaultPort) throws ConfigException {
        List<Seed> seeds = new ArrayList<>();
        for (String word : value(key, "").split(",", -1)) {
            if (!word.isBlank()) {
                seeds.add(Seed.parse(word.strip(), defaultPort)
                        .orElseThrow(() -> wrong(key, word.strip(), "host or host[port], separated by commas")));
            }
        }
        return seeds;
    }

    private int port(String key, int defaultPort) throws ConfigException {
        String text = value(key, Integer.toString(defaultPort));
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
        if (port < 0 || port > 65_535) {
            throw wrong(key, text, "a TCP port, 1 to 65535, or 0 for a free one");
        }
        return port;
    }

    private boolean isObserver() throws ConfigException {
        return word("role", "node", "node|observer", "node or observer").equals("observer");
    }

    private OptionalDouble speed() throws ConfigException {
        String text = value("speed", "");
        if (text.isEmpty() && entries.get("speed").isEmpty()) {
            return OptionalDouble.empty();
        }
        double speed = text.matches(DECIMAL) ? Double.parseDouble(text) : 0;
        if (!(speed > 0)) {
            throw wrong(
                    "speed",
                    text,
                    "a number above 0, such as 0.8; 1 is the reference core; without this key, the node measures it");
        }
        return OptionalDouble.of(speed);
    }

    private CpuFeatures cpuHide() throws ConfigException {
        List<String> words = words("cpu.hide");
        for (String word : words) {
            if (CpuFeature.of(word).isEmpty()) {
                throw wrong("cpu.hide", word, "features of /proc/cpuinfo that programs can use, such as avx2");
            }
        }
        return CpuFeatures.of(words);
    }

    private Set<KernelFeature> kernelHide() throws ConfigException {
        Set<KernelFeature> hidden = EnumSet.noneOf(KernelFeature.class);
        for (String word : words("kernel.hide")) {
            hidden.add(KernelFeature.of(word)
                    .orElseThrow(() -> wrong(
                            "kernel.hide",
                            word,
                            "one of "
                                    + Arrays.stream(KernelFeature.values())
                                            .map(KernelFeature::word)
                                            .collect(joining(" ")))));
        }
        return hidden;
    }

    private Policy policy() throws ConfigException {
        Policy policy = Policy.NONE;
        for (String key : List.of("automation", "aggressiveness")) {
            String text = value(key, "");
            try {
                policy = text.isEmpty() ? policy : policy.with(key, text.toLowerCase(Locale.ROOT));
            } catch (InvalidLineException wrong) {
                throw wrong(key, text, key.equals("automation") ? "manual, partial or full" : "1 to 5");
            }
        }
        return policy;
    }

    private List<String> words(String key) {
        return ConfigEntries.words(value(key, ""));
    }

    private boolean isOn(String key, boolean byDefault, String expected) throws ConfigException {
        return word(key, Boolean.toString(byDefault), "yes|true|on|no|false|off", expected)
                .matches("yes|true|on");
    }

    /** Returns a word in small letters. */
    private String word(String key, String defaultValue, String pattern, String expected) throws ConfigException {
        return matching(key, defaultValue, "(?i)" + pattern, expected).toLowerCase(Locale.ROOT);
    }

    private ConfigException wrong(String key, String value, String expected) {
        String problem = key + ": "
                + (value.isEmpty()
                        ? "the value is missing"
                        : "'" + PlainText.shortened(value, MAX_SHOWN_CHARS) + "' is not allowed")
                + "; it must be " + expected;
        return entries.get(key)
                .map(entry -> new ConfigException(file, entry.line(), problem))
                .orElseGet(() -> new ConfigException(file, problem));
    }

    private String matching(String key, String defaultValue, String pattern, String expected) throws ConfigException {
        String text = value(key, defaultValue);
        if (!text.matches(pattern)) {
            throw wrong(key, text, expected);
        }
        return text;
    }

    /** Returns the value of a key, without its comment. */
    private String value(String key, String defaultValue) {
        return entries.get(key).map(ConfigEntries.Entry::value).orElse(defaultValue);
    }
}
