package org.fulcrum.runtime.sim;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.fulcrum.runtime.core.balance.Cause;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.file.TextFile;
import org.jspecify.annotations.Nullable;

/**
 * The recorded heartbeats of one or more nodes, read from files of a {@link Recorder}. Damaged lines are skipped and
 * listed with their line number and reason.
 *
 * @param beats heartbeats in the order of their times
 * @param rules latest recorded rules between the sites
 * @param errors the first {@value #MAX_ERRORS} errors in the files
 */
public record Recording(List<Beat> beats, SiteRules rules, List<FileError> errors) {
    /** Max number of errors that are listed. */
    public static final int MAX_ERRORS = 100;

    /** Max size in bytes of a file that is read. A larger file cannot come from a {@link Recorder}. */
    public static final long MAX_READ_BYTES = 4 * Recorder.MAX_FILE_BYTES;

    /** Copies the lists, and sorts the heartbeats of all nodes by time. */
    public Recording {
        beats = beats.stream()
                .sorted((a, b) -> Long.compare(a.atMillis, b.atMillis))
                .toList();
        errors = List.copyOf(errors);
    }

    /**
     * Measurements, knowledge and decisions of a node at one heartbeat.
     *
     * @param atMillis time of the heartbeat in milliseconds since 1970, by the clock of the node
     * @param self state of the node, as measured by itself
     * @param processes processes that ran on the node
     * @param known what the node knew about other nodes
     * @param decisions what the node decided
     */
    public record Beat(
            long atMillis,
            NodeView self,
            List<ProcessView> processes,
            List<KnownNode> known,
            List<RecordedDecision> decisions) {
        /** Copies the lists. */
        public Beat {
            processes = List.copyOf(processes);
            known = List.copyOf(known);
            decisions = List.copyOf(decisions);
        }
    }

    /**
     * A decision to move a process.
     *
     * @param process id of the process
     * @param to name of the target node
     * @param cause cause of the decision
     * @param automatic true if the node carried out the decision, false if it was only a recommendation
     */
    public record RecordedDecision(String process, String to, Cause cause, boolean automatic) {}

    /**
     * An error in a recorded file.
     *
     * @param file path of the file
     * @param line number of the line, from 1; 0 if the error concerns the whole file
     * @param why description of the error for people
     */
    public record FileError(String file, int line, String why) {
        /** Returns the error as a text with file and line. */
        public String describe() {
            return line == 0 ? file + ": " + why : file + ":" + line + ": " + why;
        }
    }

    /**
     * Reads recordings.
     *
     * @param paths files that were given to a {@link Recorder}, or directories with such files; the older files next to
     *     them are also read
     * @throws IOException if a file or directory cannot be read
     */
    public static Recording read(List<Path> paths) throws IOException {
        Reader reader = new Reader();
        for (Path path : paths) {
            for (Path file : Files.isDirectory(path) ? newestFiles(path) : List.of(path)) {
                for (int age = Recorder.MAX_FILES - 1; age >= 0; age--) {
                    Path one = Recorder.fileOfAge(file, age);
                    if (age == 0 || Files.exists(one)) {
                        reader.read(one);
                    }
                }
            }
        }
        return new Recording(reader.beats, new SiteRules(reader.partners), reader.errors);
    }

    private static List<Path> newestFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(f -> !f.getFileName().toString().matches(".*\\.[1-9][0-9]*"))
                    .sorted()
                    .toList();
        }
    }

    /** Parses the files line by line. */
    private static final class Reader {
        private static final int MAX_ERROR_CHARS = 300;
        private static final Pattern NOT_ASCII = Pattern.compile("[\\x80-\\xff]++");
        private static final List<String> WORDS =
                List.of("takes", "beat", "self", "known", "process", "decision", "end");

        final List<Beat> beats = new ArrayList<>();
        final Map<String, List<String>> partners = new TreeMap<>();
        final List<FileError> errors = new ArrayList<>();
        private String file = "";
        private int line;
        private int beatLine;
        private long atMillis;
        private @Nullable NodeView self;
        private List<ProcessView> processes = new ArrayList<>();
        private List<KnownNode> known = new ArrayList<>();
        private List<RecordedDecision> decisions = new ArrayList<>();

        void read(Path path) throws IOException {
            file = path.toString();
            line = 0;
            beatLine = 0;
            byte[] bytes = content(path);
            if (bytes.length > MAX_READ_BYTES) {
                addError("skipping the file: a recording has at most " + MAX_READ_BYTES + " bytes");
                return;
            }
            String text = textOf(bytes).replaceAll("\r\n?", "\n");
            if (!text.startsWith(RecordLines.HEADER)) {
                line = text.isEmpty() ? 0 : 1;
                addError("not a recording: the first line must be '" + RecordLines.HEADER.strip() + "'");
                return;
            }
            String[] lines = text.split("\n", -1);
            for (line = 2; line < lines.length; line++) {
                parseLine(lines[line - 1]);
            }
            if (!lines[lines.length - 1].isEmpty()) {
                addError("skipping this incomplete line at the end of the file");
            }
            finishIncompleteBeat();
        }

        /** Reads a file once, because it may be a pipe. Unpacks gzip, and stops above the limit of a recording. */
        private byte[] content(Path path) throws IOException {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try (InputStream raw = new BufferedInputStream(Files.newInputStream(path))) {
                raw.mark(2);
                boolean isPacked = (raw.read() | raw.read() << Byte.SIZE) == GZIPInputStream.GZIP_MAGIC;
                raw.reset();
                try (InputStream in = isPacked ? new GZIPInputStream(raw) : raw) {
                    byte[] buffer = new byte[1 << 16];
                    for (int got = 0; got >= 0 && content.size() <= MAX_READ_BYTES; got = in.read(buffer)) {
                        content.write(buffer, 0, got);
                    }
                }
            } catch (EOFException | ZipException damaged) {
                addError("the packed file is damaged or cut off; using the part before that");
            }
            return content.toByteArray();
        }

        /** Decodes each run of bytes above 127 alone, so that one damaged character changes no other. */
        private static String textOf(byte[] bytes) {
            boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
            return isUtf16
                    ? TextFile.decode(bytes)
                    : NOT_ASCII
                            .matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                            .replaceAll(found -> Matcher.quoteReplacement(
                                    TextFile.decode(found.group().getBytes(StandardCharsets.ISO_8859_1))));
        }

        private void parseLine(String text) {
            try {
                RecordLines.Fields fields = new RecordLines.Fields(text);
                switch (fields.word) {
                    case "takes" -> partners.put(fields.text("a site"), fields.rest());
                    case "beat" -> beginBeat(fields);
                    case "self", "known", "process", "decision", "end" -> parseBeatLine(fields);
                    default ->
                        throw new RecordLines.InvalidLine(shortened(fields.word, 20) + ": unknown line; "
                                + NearestWord.advice(WORDS, fields.word, "lines"));
                }
            } catch (RecordLines.InvalidLine wrong) {
                addError(String.valueOf(wrong.getMessage()));
            }
        }

        private void beginBeat(RecordLines.Fields fields) throws RecordLines.InvalidLine {
            finishIncompleteBeat();
            atMillis = fields.wholeNumber("the time");
            fields.wholeNumber("moves in flight");
            fields.end();
            beatLine = line;
        }

        private void parseBeatLine(RecordLines.Fields fields) throws RecordLines.InvalidLine {
            if (beatLine == 0) {
                throw new RecordLines.InvalidLine(fields.word + ": this line must follow a 'beat' line");
            }
            switch (fields.word) {
                case "self" -> self = fields.node();
                case "known" -> known.add(fields.known());
                case "process" -> processes.add(fields.process());
                case "decision" -> decisions.add(fields.decision());
                default -> finishBeat();
            }
        }

        /**
         * Finishes a heartbeat whose last line is missing, because the file ends too early or the next heartbeat has
         * begun. The lines that were read are used.
         */
        private void finishIncompleteBeat() {
            if (beatLine > 0) {
                addError("the beat in line " + beatLine + " has no 'end' line; using the lines that were read");
                finishBeat();
            }
        }

        private void finishBeat() {
            NodeView node = self;
            if (node == null) {
                addError("skipping the beat in line " + beatLine + ": it has no 'self' line");
            } else {
                beats.add(new Beat(atMillis, node, processes, known, decisions));
            }
            beatLine = 0;
            self = null;
            processes = new ArrayList<>();
            known = new ArrayList<>();
            decisions = new ArrayList<>();
        }

        private void addError(String why) {
            if (errors.size() < MAX_ERRORS) {
                errors.add(new FileError(file, line, shortened(why, MAX_ERROR_CHARS)));
            }
        }

        private static String shortened(String text, int maxChars) {
            return text.length() <= maxChars ? text : text.substring(0, maxChars) + "…";
        }
    }
}
