package org.fulcrum.runtime.input.network;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The peers whose connections may be reset, as {@code network.reset} and {@code FULCRUM_RESET} list them. */
public record PeerList(List<Entry> entries) {
    /** Lists no peer. */
    public static final PeerList NONE = new PeerList(List.of());

    /** Describes the valid texts, for error messages. */
    public static final String FORM = "at most 64 of HOST, HOST:PORT, PORT, ADDRESS/BITS or /PATH, separated by commas";

    private static final int MAX_ENTRIES = 64;
    private static final int MAX_PORT = 65_535;
    private static final int ALL_BITS = 128;
    private static final String PORTS = "(?<first>[0-9]{1,5})(-(?<last>[0-9]{1,5}))?";
    private static final Pattern WORD =
            Pattern.compile("((?<host>[\\w.-]{1,253}|\\[[0-9a-fA-F:.]+])(/(?<bits>[0-9]{1,3}))?)?(:" + PORTS + ")?");

    /**
     * One word of the list.
     *
     * @param host a name, an address, or the path of a Unix socket; empty for any host
     * @param bits the number of leading bits in which an address must be equal
     */
    public record Entry(String host, int bits, int firstPort, int lastPort) {}

    /** Reads a list. Throws {@link IllegalArgumentException} if it does not have the {@link #FORM}. */
    public static PeerList parse(String text) {
        List<Entry> entries = Stream.of(text.split("[,\\s]+", -1))
                .filter(word -> !word.isEmpty())
                .map(PeerList::entry)
                .toList();
        require(entries.size() <= MAX_ENTRIES);
        return new PeerList(entries);
    }

    private static Entry entry(String word) {
        if (word.startsWith("/")) {
            return new Entry(word, 0, 0, 0);
        }
        Matcher parts = WORD.matcher(word.matches("[0-9-]+") ? ":" + word : word);
        require(parts.matches());
        String host = Objects.requireNonNullElse(parts.group("host"), "");
        int maxBits =
                host.matches("[0-9.]+|\\[.*") ? InetAddress.ofLiteral(host).getAddress().length * Byte.SIZE : ALL_BITS;
        Entry entry = new Entry(
                host,
                number(parts, "bits", maxBits),
                number(parts, "first", 1),
                number(parts, "last", number(parts, "first", MAX_PORT)));
        require(entry.bits <= maxBits
                && entry.firstPort >= 1
                && entry.firstPort <= entry.lastPort
                && entry.lastPort <= MAX_PORT);
        return entry;
    }

    private static int number(Matcher parts, String name, int otherwise) {
        return parts.group(name) == null ? otherwise : Integer.parseInt(parts.group(name));
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("expected " + FORM);
        }
    }

    /** Returns whether the list has the path of a Unix socket. */
    public boolean hasPath(String path) {
        return entries.stream().anyMatch(entry -> entry.firstPort == 0 && entry.host.equals(path));
    }

    /**
     * Returns whether the list has a TCP peer. {@code addresses} resolves a host, and is asked only if the port fits.
     */
    public boolean has(InetAddress address, int port, Function<String, List<InetAddress>> addresses) {
        return entries.stream()
                .filter(entry -> entry.firstPort <= port && port <= entry.lastPort)
                .anyMatch(entry -> entry.host.isEmpty()
                        || addresses.apply(entry.host).stream()
                                .anyMatch(listed ->
                                        haveSameStart(listed.getAddress(), address.getAddress(), entry.bits)));
    }

    private static boolean haveSameStart(byte[] first, byte[] second, int bits) {
        return first.length == second.length
                && new BigInteger(1, first).xor(new BigInteger(1, second)).bitLength()
                        <= Math.max(0, first.length * Byte.SIZE - bits);
    }
}
