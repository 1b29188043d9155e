package org.fulcrum.runtime.member.config;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.CpuFeature;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.Sizes;
import org.fulcrum.runtime.input.file.ConfigKeys;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SecuritySettings;

/**
 * Reads a {@link NodeConfig} from a properties file. Unknown keys are errors, because most of them are typing errors.
 */
public final class ConfigFile {
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";

    private static final int MIN_TIMEOUT_SECONDS = 10;
    private static final int MAX_TIMEOUT_SECONDS = 86_400;
    private static final String DECIMAL = "[0-9]{1,6}(\\.[0-9]{1,6})?";
    private static final Set<String> RESERVED_SITES = Set.of(Policy.ALL_SITES, "none");
    private static final Set<String> RESERVED_NAMES = Set.of("home", "best");

    private final PropertyLines entries;

    private ConfigFile(PropertyLines entries) {
        this.entries = entries;
    }

    /** Reads and checks the file. */
    public static NodeConfig read(Path file) throws InvalidFileException {
        return open(file).config();
    }

    /** Reads the file without checking it. */
    static ConfigFile open(Path file) throws InvalidFileException {
        return new ConfigFile(PropertyLines.readConfiguration(file));
    }

    /** Checks a text that is, or will become, the content of the file. */
    public static NodeConfig parse(Path file, String text) throws InvalidFileException {
        return new ConfigFile(PropertyLines.ofConfiguration(file, text)).config();
    }

    /** Returns the values of the keys that the file sets. */
    Map<String, String> values() {
        return entries.all().stream()
                .collect(Collectors.toMap(PropertyLines.Entry::key, PropertyLines.Entry::value, (_, last) -> last));
    }

    /** Checks the entries of a file that is already read. */
    public static NodeConfig of(PropertyLines entries) throws InvalidFileException {
        return new ConfigFile(entries).config();
    }

    NodeConfig config() throws InvalidFileException {
        Optional<InvalidFileException> unknown =
                entries.unknownKeys(ConfigKeys.ALL).findFirst();
        if (unknown.isPresent()) {
            throw unknown.get();
        }
        List<Seed> seeds = seeds("seeds", Seed.DEFAULT_PORT);
        String address = bindAddress(seeds);
        String cluster = matching("cluster.name", "fulcrum", NAME, "letters, digits, '.', '_', '-', at most 63");
        if (RESERVED_SITES.contains(cluster)) {
            throw entries.wrong("cluster.name", cluster, "another name, because `fulcrum site detach` uses this word");
        }
        return new NodeConfig(
                name(),
                address,
                cluster,
                port("cluster.port", Seed.DEFAULT_PORT),
                port("stream.port", Seed.DEFAULT_PORT + 1),
                seeds,
                entries.path("run.directory").orElse(DefaultPaths.runDirectory()),
                entries.path("state.directory").orElse(DefaultPaths.stateDirectory()),
                isObserver(),
                entries.isOn("warm.up", true),
                speed(),
                cpuHide(),
                kernelHide(),
                policy(),
                partners(cluster),
                entries.isOn("site.public", false),
                gateway(address),
                new NodeConfig.StopRules(
                        word("stop.guests", "move", "move|home", "move or home").equals("move"),
                        word("stop.own", "home", "home|stay", "home or stay").equals("stay")),
                entries.path("record.directory"),
                jobRules(),
                security(),
                metrics(address),
                new OutageTimeouts(
                        seconds("timeout.peer", OutageTimeouts.DEFAULT.peer()),
                        seconds("timeout.reconnect", OutageTimeouts.DEFAULT.reconnect())),
                word("slurm.moves", "allocation", "allocation|site", "allocation or site")
                        .equals("site"),
                checkpointDirectory(),
                entries.path("checkpoint.key"),
                new CheckpointRules(
                        seconds("checkpoint.lease", CheckpointRules.DEFAULT.lease()),
                        bytes("checkpoint.copy.limit", CheckpointRules.DEFAULT.copyLimitBytes())),
                slurmRules(),
                new NodeConfig.RebootRules(
                        command("reboot.command"),
                        command("reboot.check"),
                        seconds("reboot.timeout", NodeConfig.RebootRules.DEFAULT.timeout())),
                new NodeConfig.FenceRules(
                        command("fence.command"),
                        word("fence.nodes", "protected", "protected|all", "protected or all")
                                .equals("protected"),
                        seconds("fence.timeout", NodeConfig.FenceRules.DEFAULT.timeout())));
    }

    private String command(String key) {
        return ConfiguredCommand.unquoted(value(key, "").strip());
    }

    private SlurmRules slurmRules() throws InvalidFileException {
        String follow = word(
                "slurm.follow",
                "off",
                "|off|(reboot|drain)([, ]+(reboot|drain))?",
                "off, or reboot and drain separated by a comma");
        String total = value("slurm.total.time", "off");
        return new SlurmRules(
                follow.contains("reboot"),
                follow.contains("drain"),
                total.matches("(?i)|off")
                        ? Duration.ZERO
                        : Durations.parseMinutes(total)
                                .orElseThrow(() -> entries.wrong(
                                        "slurm.total.time", total, "off, or a time as in Slurm, such as 7-00:00")),
                Stream.of(matching("slurm.movable", "", "[\\w.,\\s-]*", "names of partitions, separated by commas")
                                .split("[,\\s]+"))
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet()),
                timeouts(),
                new SlurmRules.Defragmentation(
                        SlurmRules.Mode.valueOf(
                                word("slurm.defragment", "off", "off|recommend|on", "off, recommend or on")
                                        .toUpperCase(Locale.ROOT)),
                        seconds("slurm.defragment.wait", SlurmRules.Defragmentation.DEFAULT.minWait())));
    }

    private SlurmRules.Timeouts timeouts() throws InvalidFileException {
        SlurmRules.Timeouts usual = SlurmRules.Timeouts.DEFAULT;
        return new SlurmRules.Timeouts(
                word("slurm.timeout", "kill", "store|kill", "store or kill").equals("store"),
                slurmTime("slurm.timeout.minimum", usual.minimum()),
                slurmTime("slurm.timeout.expiry", usual.expiry()),
                bytes("slurm.timeout.budget", usual.budgetBytes()),
                bytes("slurm.timeout.budget.user", usual.userBudgetBytes()));
    }

    private Duration slurmTime(String key, Duration defaultValue) throws InvalidFileException {
        String text = value(key, Long.toString(defaultValue.toMinutes()));
        return Durations.parseMinutes(text)
                .orElseThrow(() -> entries.wrong(key, text, "a time such as 1h or 3d, or as in Slurm, 3-00:00"));
    }

    private long bytes(String key, long defaultValue) throws InvalidFileException {
        String text = value(key, defaultValue + "B");
        Matcher size = Pattern.compile("([0-9]{1,15}) ?([A-Za-z]+)").matcher(text);
        OptionalDouble unit = size.matches() ? Sizes.bytesPer(size.group(2)) : OptionalDouble.empty();
        if (unit.isEmpty()) {
            throw entries.wrong(key, text, "a size with its unit, such as 1GiB");
        }
        return (long) (Long.parseLong(size.group(1)) * unit.getAsDouble());
    }

    private Optional<Path> checkpointDirectory() throws InvalidFileException {
        String text = matching(
                "checkpoint.directory", "", "|/[!-~]*", "an absolute path of ASCII characters, without spaces");
        return Optional.of(text)
                .filter(path -> !path.isEmpty())
                .map(path -> Path.of(path).normalize());
    }

    private Duration seconds(String key, Duration defaultValue) throws InvalidFileException {
        String expected = "a number of seconds from " + MIN_TIMEOUT_SECONDS + " to " + MAX_TIMEOUT_SECONDS
                + ", or a time such as 5m";
        String text = value(key, Long.toString(defaultValue.toSeconds()));
        long seconds = Durations.parseSeconds(text)
                .filter(time -> time.toMillisPart() == 0)
                .map(Duration::toSeconds)
                .orElse(0L);
        if (seconds < MIN_TIMEOUT_SECONDS || seconds > MAX_TIMEOUT_SECONDS) {
            throw entries.wrong(key, text, expected);
        }
        return Duration.ofSeconds(seconds);
    }

    private Optional<InetSocketAddress> metrics(String bindAddress) throws InvalidFileException {
        if (word("metrics.port", "off", "off|no|false|[1-9][0-9]*", "a TCP port or off")
                .matches("off|no|false")) {
            return Optional.empty();
        }
        InetSocketAddress address =
                new InetSocketAddress(value("metrics.address", bindAddress), port("metrics.port", 0));
        if (address.isUnresolved()) {
            throw entries.wrong("metrics.address", address.getHostString(), "an IP address of this machine");
        }
        return Optional.of(address);
    }

    private SecuritySettings security() throws InvalidFileException {
        Map<Role, List<String>> roles = new EnumMap<>(SecuritySettings.DEFAULT.roles());
        roles.replaceAll((role, defaults) ->
                entries.get("people." + role.word()).isPresent() ? words("people." + role.word()) : defaults);
        return new SecuritySettings(
                keySource(),
                entries.path("tls.sites").orElse(SecuritySettings.DEFAULT.sitesDirectory()),
                word("stream.protection", "sites", "sites|all", "sites or all").equals("all"),
                word("stream.records", "fulcrum", "fulcrum|tls", "fulcrum or tls")
                        .equals("fulcrum"),
                roles,
                entries.path("audit.file"));
    }

    private Optional<KeySource> keySource() throws InvalidFileException {
        if (!entries.isOn("security", true)) {
            word("stream.protection", "sites", "sites", "removed, because security=off encrypts nothing");
            word("stream.records", "fulcrum", "fulcrum", "removed, because security=off encrypts nothing");
            return Optional.of(new KeySource.None());
        }
        if (Stream.of("tls.certificate", "tls.key", "tls.ca")
                .allMatch(key -> value(key, "").isEmpty())) {
            return entries.path("cluster.key").map(KeySource.KeyFile::new);
        }
        matching("cluster.key", "", "", "removed, because tls.certificate, tls.key and tls.ca replace it");
        return Optional.of(new KeySource.PemFiles(pemFile("tls.certificate"), pemFile("tls.key"), pemFile("tls.ca")));
    }

    private Path pemFile(String key) throws InvalidFileException {
        return entries.path(key)
                .orElseThrow(
                        () -> entries.wrong(key, "", "a PEM file; set tls.certificate, tls.key and tls.ca together"));
    }

    private JobRules jobRules() throws InvalidFileException {
        String home = word("run.home", "here", "here|best", "here or best");
        String accept = word("run.accept", "users", "none|users|all", "none, users or all");
        return new JobRules(
                home.equals("best"),
                JobRules.Acceptance.valueOf(accept.toUpperCase(Locale.ROOT)),
                scratchDirectories(),
                resetPeers());
    }

    private PeerList resetPeers() throws InvalidFileException {
        String text = value("network.reset", "");
        try {
            return PeerList.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw entries.wrong("network.reset", text, PeerList.FORM);
        }
    }

    private List<String> scratchDirectories() throws InvalidFileException {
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
            throw entries.wrong(
                    "run.scratch", text, "absolute paths separated by commas, none inside another scratch directory");
        }
        return all;
    }

    private List<String> partners(String localSite) throws InvalidFileException {
        List<String> partners = words("site.partners");
        for (String partner : partners) {
            boolean valid = partner.matches(NAME) && !RESERVED_SITES.contains(partner);
            if (!valid || partner.equals(localSite) || partners.indexOf(partner) != partners.lastIndexOf(partner)) {
                throw entries.wrong(
                        "site.partners",
                        partner,
                        "the cluster.name of another site, each site once, in order of preference");
            }
        }
        if (partners.size() > NodeReport.MAX_PARTNERS) {
            throw entries.wrong("site.partners", partners.size() + " sites", "at most " + NodeReport.MAX_PARTNERS);
        }
        return partners;
    }

    private Optional<RelaySettings> gateway(String address) throws InvalidFileException {

        int port = port("site.port", RelaySettings.DEFAULT_PORT);
        List<Seed> gateways = seeds("site.gateways", port);
        boolean candidate =
                gateways.stream().anyMatch(g -> g.port() == port && OwnAddress.resolvesTo(g.host(), address));
        return gateways.isEmpty() ? Optional.empty() : Optional.of(new RelaySettings(candidate, port, gateways));
    }

    private String name() throws InvalidFileException {
        String name =
                matching("node.name", DefaultPaths.hostName(), NAME, "letters, digits, '.', '_', '-', at most 63");
        if (RESERVED_NAMES.contains(name)) {
            throw entries.wrong("node.name", name, "another name, because `fulcrum migrate` uses this word");
        }
        return name;
    }

    private String bindAddress(List<Seed> seeds) throws InvalidFileException {
        String text = value("bind.address", "auto");
        try {
            return text.equalsIgnoreCase("auto")
                    ? OwnAddress.localAddressTo(seeds)
                    : InetAddress.getByName(text).getHostAddress();
        } catch (IOException unknown) {
            throw entries.wrong("bind.address", text, "an IP address of this machine: " + unknown.getMessage());
        }
    }

    private List<Seed> seeds(String key, int defaultPort) throws InvalidFileException {
        List<Seed> seeds = new ArrayList<>();
        for (String word : value(key, "").split(",", -1)) {
            if (!word.isBlank()) {
                seeds.add(Seed.parse(word.strip(), defaultPort)
                        .orElseThrow(
                                () -> entries.wrong(key, word.strip(), "host or host[port], separated by commas")));
            }
        }
        return seeds;
    }

    private int port(String key, int defaultPort) throws InvalidFileException {
        return entries.port(key, value(key, Integer.toString(defaultPort)));
    }

    private boolean isObserver() throws InvalidFileException {
        return word("role", "node", "node|observer", "node or observer").equals("observer");
    }

    private OptionalDouble speed() throws InvalidFileException {
        String text = value("speed", "");
        if (text.isEmpty() && entries.get("speed").isEmpty()) {
            return OptionalDouble.empty();
        }
        double speed = text.matches(DECIMAL) ? Double.parseDouble(text) : 0;
        if (!(speed > 0)) {
            throw entries.wrong(
                    "speed",
                    text,
                    "a number above 0, such as 0.8; 1 is the reference core; without this key, the node measures it");
        }
        return OptionalDouble.of(speed);
    }

    private CpuFeatures cpuHide() throws InvalidFileException {
        List<String> words = smallWords("cpu.hide");
        for (String word : words) {
            if (CpuFeature.of(word).isEmpty()) {
                throw entries.wrong("cpu.hide", word, "features of /proc/cpuinfo that programs can use, such as avx2");
            }
        }
        return CpuFeatures.of(words);
    }

    private Set<KernelFeature> kernelHide() throws InvalidFileException {
        Set<KernelFeature> hidden = EnumSet.noneOf(KernelFeature.class);
        for (String word : smallWords("kernel.hide")) {
            hidden.add(KernelFeature.of(word)
                    .orElseThrow(() -> entries.wrong(
                            "kernel.hide",
                            word,
                            "one of "
                                    + Arrays.stream(KernelFeature.values())
                                            .map(KernelFeature::word)
                                            .collect(joining(" ")))));
        }
        return hidden;
    }

    private Policy policy() throws InvalidFileException {
        Policy policy = Policy.NONE;
        for (String key : List.of("automation", "aggressiveness")) {
            String text = value(key, "");
            try {
                policy = text.isEmpty() ? policy : policy.with(key, text);
            } catch (InvalidLineException wrong) {
                throw entries.wrong(key, text, key.equals("automation") ? "manual, partial or full" : "1 to 5");
            }
        }
        return policy;
    }

    private List<String> smallWords(String key) {
        return PropertyLines.words(value(key, "").toLowerCase(Locale.ROOT));
    }

    private List<String> words(String key) {
        return PropertyLines.words(value(key, ""));
    }

    /** Returns a word in small letters. */
    private String word(String key, String defaultValue, String pattern, String expected) throws InvalidFileException {
        return matching(key, defaultValue, "(?i)" + pattern, expected).toLowerCase(Locale.ROOT);
    }

    private String matching(String key, String defaultValue, String pattern, String expected)
            throws InvalidFileException {
        String text = value(key, defaultValue);
        if (!text.matches(pattern)) {
            throw entries.wrong(key, text, expected);
        }
        return text;
    }

    /** Returns the value of a key, without its comment. The manual prints an empty default as {@code none}. */
    private String value(String key, String defaultValue) {
        String text = entries.get(key).map(PropertyLines.Entry::value).orElse(defaultValue);
        return defaultValue.isEmpty() && text.equalsIgnoreCase("none") ? "" : text;
    }
}
