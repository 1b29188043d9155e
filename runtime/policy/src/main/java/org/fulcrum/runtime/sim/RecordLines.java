package org.fulcrum.runtime.sim;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.Cause;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.YesNo;

/**
 * Writes and parses the lines of a recording. A line consists of a word and its fields, with a tab before each field.
 * In a field, %25, %09, %0A and %0D stand for a percent sign, tab, line feed and carriage return. Numbers are decimal.
 * Times have the same unit as in the Java records of {@code core/balance}.
 *
 * <pre>
 * fulcrum-recording 1
 * takes    SITE PARTNER…                      partners of SITE until its next line "takes"; may be none
 * beat     MILLISECONDS-SINCE-1970 MOVES-IN-FLIGHT   begins the lines of a heartbeat; "end" ends them
 * self     NODE                               NODE: name site cores speed load foreignLoad memoryTotalBytes
 * known    AGE-MILLIS BYTES-PER-SECOND NODE         memoryUsedBytes memoryStall homeTraffic availability
 * process  id home homeSite user class cpuDemand bytes homeSecondsPerSecond workedSeconds residentMillis stayReason
 *          mayLeaveSite
 * decision PROCESS TO CAUSE AUTOMATIC
 * end
 * </pre>
 */
final class RecordLines {
    /** First line of each file. */
    static final String HEADER = "fulcrum-recording 1\n";

    /** Characters that would break a line or act on a terminal. A recording must keep their exact values. */
    private static final Pattern ESCAPED = Pattern.compile("[%\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final Pattern ESCAPES = Pattern.compile("(?:%[0-9A-F]{2})++");

    private static final double ROUNDING_STEPS = 1e4;

    private RecordLines() {}

    /** Thrown when a line is invalid. The message describes the error. */
    static final class InvalidLine extends Exception {
        private static final long serialVersionUID = 1;

        InvalidLine(String why) {
            super(why);
        }
    }

    /**
     * Returns the lines that change the rules of a recording. A site that has no partners any more gets a line without
     * partners.
     */
    static String rules(SiteRules before, SiteRules now) {
        Map<String, List<String>> partners = new TreeMap<>(now.partners());
        before.partners().keySet().forEach(site -> partners.putIfAbsent(site, List.of()));
        return partners.entrySet().stream()
                .map(e -> line(
                        "takes",
                        Stream.concat(Stream.of(e.getKey()), e.getValue().stream())
                                .toArray()))
                .collect(Collectors.joining());
    }

    static String beat(long atMillis, Situation s, List<Decision> decisions) {
        StringBuilder text = new StringBuilder(line("beat", atMillis, s.movesInFlight()));
        text.append(line("self", fields(s.self()).toArray()));
        for (KnownNode k : s.candidates()) {
            List<Object> fields = new ArrayList<>(List.of(k.ageMillis(), k.bytesPerSecond()));
            fields.addAll(fields(k.node()));
            text.append(line("known", fields.toArray()));
        }
        for (ProcessView p : s.processes()) {
            text.append(line(
                    "process",
                    p.id(),
                    p.home(),
                    p.homeSite(),
                    p.user(),
                    p.kind().word(),
                    p.cpuDemand(),
                    p.bytes(),
                    p.homeSecondsPerSecond(),
                    p.workedSeconds(),
                    p.residentMillis(),
                    p.stayReason(),
                    p.mayLeaveSite()));
        }
        for (Decision d : decisions) {
            text.append(line("decision", d.process(), d.to(), word(d.cause()), d.automatic()));
        }
        return text.append("end\n").toString();
    }

    private static List<Object> fields(NodeView n) {
        return List.of(
                n.name(),
                n.site(),
                n.cores(),
                n.speed(),
                n.load(),
                n.foreignLoad(),
                n.memoryTotalBytes(),
                n.memoryUsedBytes(),
                n.memoryStall(),
                n.homeTraffic(),
                word(n.availability()));
    }

    private static String line(String word, Object... fields) {
        StringBuilder line = new StringBuilder(word);
        for (Object field : fields) {
            line.append('\t').append(field instanceof Double d ? rounded(d) : escaped(String.valueOf(field)));
        }
        return line.append('\n').toString();
    }

    private static String rounded(double number) {
        double nearest = Math.round(number * ROUNDING_STEPS) / ROUNDING_STEPS;
        return !Double.isFinite(number) || Math.abs(number) > Long.MAX_VALUE / ROUNDING_STEPS / 2
                ? Double.toString(number)
                : Statement.format(nearest);
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String escaped(String field) {
        return ESCAPED.matcher(field).replaceAll(found -> URLEncoder.encode(found.group(), StandardCharsets.UTF_8));
    }

    private static String unescaped(String field) {
        return ESCAPES.matcher(field)
                .replaceAll(
                        found -> Matcher.quoteReplacement(URLDecoder.decode(found.group(), StandardCharsets.UTF_8)));
    }

    /** A line that has been split into fields. The methods return the fields in their order. */
    static final class Fields {
        final String word;
        private final String[] fields;
        private int next = 1;

        Fields(String line) {
            fields = line.split("\t", -1);
            word = fields[0].toLowerCase(Locale.ROOT);
        }

        String text(String name) throws InvalidLine {
            if (next >= fields.length) {
                throw new InvalidLine(word + ": " + name + " is missing at the end of the line");
            }
            return unescaped(fields[next++]);
        }

        List<String> rest() {
            List<String> rest = Arrays.stream(fields, next, fields.length)
                    .map(RecordLines::unescaped)
                    .toList();
            next = fields.length;
            return rest;
        }

        double number(String name) throws InvalidLine {
            String text = text(name);
            try {
                double number = Double.parseDouble(text);
                if (number >= 0 && Double.isFinite(number)) {
                    return number;
                }
            } catch (NumberFormatException none) {
                throw new InvalidLine(word + ": " + name + " must be a number, not '" + text + "'");
            }
            throw new InvalidLine(word + ": " + name + " cannot be " + text);
        }

        long wholeNumber(String name) throws InvalidLine {
            String text = text(name);
            try {
                long number = Long.parseLong(text);
                if (number >= 0) {
                    return number;
                }
            } catch (NumberFormatException none) {
                throw new InvalidLine(word + ": " + name + " must be a whole number, not '" + text + "'");
            }
            throw new InvalidLine(word + ": " + name + " cannot be " + text);
        }

        boolean flag(String name) throws InvalidLine {
            String text = text(name);
            return YesNo.parse(text)
                    .orElseThrow(
                            () -> new InvalidLine(word + ": " + name + " must be true or false, not '" + text + "'"));
        }

        <E extends Enum<E>> E constant(String name, Class<E> type) throws InvalidLine {
            String text = text(name);
            Map<String, E> words = new TreeMap<>();
            for (E constant : type.getEnumConstants()) {
                words.put(word(constant), constant);
            }
            E constant = words.get(text.toLowerCase(Locale.ROOT));
            if (constant == null) {
                throw new InvalidLine(word + ": " + name + " cannot be '" + text + "'; "
                        + NearestWord.advice(words.keySet(), text, "words"));
            }
            return constant;
        }

        void end() throws InvalidLine {
            if (next < fields.length) {
                throw new InvalidLine(word + ": unexpected field '" + fields[next] + "'");
            }
        }

        NodeView node() throws InvalidLine {
            NodeView node = new NodeView(
                    text("the node's name"),
                    text("its site"),
                    number("cores"),
                    number("speed"),
                    number("load"),
                    number("foreignLoad"),
                    wholeNumber("memoryTotalBytes"),
                    wholeNumber("memoryUsedBytes"),
                    number("memoryStall"),
                    number("homeTraffic"),
                    constant("standing", Availability.class));
            end();
            return node;
        }

        KnownNode known() throws InvalidLine {
            long age = wholeNumber("age");
            double throughput = number("bytesPerSecond");
            return new KnownNode(node(), age, throughput);
        }

        ProcessView process() throws InvalidLine {
            ProcessView process = new ProcessView(
                    text("the process's id"),
                    text("its home"),
                    text("its home's site"),
                    text("its user"),
                    constant("class", ProcessClass.class),
                    number("cpuDemand"),
                    wholeNumber("bytes"),
                    number("homeSecondsPerSecond"),
                    number("workedSeconds"),
                    wholeNumber("residentMillis"),
                    text("the reason why it is fixed"),
                    flag("leavesSite"));
            end();
            return process;
        }

        Recording.RecordedDecision decision() throws InvalidLine {
            Recording.RecordedDecision chosen = new Recording.RecordedDecision(
                    text("the process"), text("the target node"), constant("cause", Cause.class), flag("automatic"));
            end();
            return chosen;
        }
    }
}
