package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_TRUNC;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * The results of the rollbacks to one checkpoint. They outlast a failed attempt and a refused resume. In the file, a
 * note is the letter of its kind and a text, between zero bytes.
 */
public final class RollbackNotes {
    private static final long MAX_BYTES = 64 << 20;
    private static final int MAX_NAMED = 10;

    private final UserAgent agent;
    private final String logDirectory;
    private final long firstLog;
    private final Map<Kind, Set<String>> texts = new EnumMap<>(Kind.class);

    /** The kinds of notes, each with its max number. Most texts are paths. */
    public enum Kind {
        /** A directory that the job has created, and that stays because others use it. The next guard reads these. */
        DIRECTORY('d', 10_000),
        /** The inode number of a directory that a rollback has created again. */
        RECREATED('r', 1_000_000),
        /** A file that stays as it is, and has no change of the job. */
        LEFT('l', MAX_NAMED + 1),
        /** A file that has lost bytes, some of which may be from other programs. */
        SHAREABLE('s', MAX_NAMED + 1),
        /** Any other file that has lost bytes. */
        UNDONE('u', MAX_NAMED + 1),
        /** A file that the job may have created just before its crash, without a record. */
        UNKNOWN('n', MAX_NAMED + 1),
        /** A file whose lost bytes could not be kept. */
        DISCARDED('x', MAX_NAMED + 1),
        /** A working tree of git with files that have come back. */
        CHECKOUT('g', MAX_NAMED + 1),
        /** The description of an accepted conflict. */
        CONFLICT('c', MAX_NAMED + 1),
        /** A sentence about the restart. */
        RESTART('w', 10);

        private final char letter;
        private final int max;

        Kind(char letter, int max) {
            this.letter = letter;
            this.max = max;
        }
    }

    /** Reads the notes that belong to the log with a number. */
    public RollbackNotes(UserAgent agent, String logDirectory, long firstLog) {
        this.agent = agent;
        this.logDirectory = logDirectory;
        this.firstLog = firstLog;
        fileOf(firstLog)
                .read(
                        '\0',
                        MAX_BYTES,
                        note -> Stream.of(Kind.values())
                                .filter(kind -> kind.letter == note.charAt(0))
                                .forEach(kind -> remember(kind, note.substring(1))));
    }

    private EntryFile fileOf(long log) {
        return new EntryFile(agent, logDirectory + "/" + log + ".notes");
    }

    private boolean remember(Kind kind, String text) {
        Set<String> known = texts.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
        return known.size() < kind.max && known.add(text);
    }

    private static String encode(Kind kind, String text) {
        return "\0" + kind.letter + text + "\0";
    }

    /** Stores a note, unless it exists. */
    public void add(Kind kind, String text) {
        if (remember(kind, text)) {
            fileOf(firstLog).write(encode(kind, text), O_APPEND);
        }
    }

    /** Returns the texts of a kind, in the order of their addition. */
    public List<String> of(Kind kind) {
        return List.copyOf(texts.getOrDefault(kind, Set.of()));
    }

    /** Returns the warnings for the job's user. */
    public List<Reason> warnings() {
        return Stream.of(
                        of(Kind.RESTART).stream().map(text -> Obstacle.RESTART.warning(PlainText.ofBytes(text))),
                        warning(Kind.CONFLICT, "the rollback is incomplete: %s"),
                        warning(
                                Kind.SHAREABLE,
                                "the rollback has taken back changes of %s; if other programs wrote there at the same time as the job, their changes were taken back too"),
                        warning(
                                Kind.UNKNOWN,
                                "the rollback has set aside %s, which appeared in a new directory of the job at the time of the crash; another program may have created them"),
                        warning(Kind.UNDONE, "the rollback has undone the writes to %s"),
                        warning(Kind.LEFT, "other programs use %s, which the rollback has left unchanged"),
                        warning(
                                Kind.DIRECTORY,
                                "the job has created %s, which the rollback has left for other programs"),
                        warning(Kind.DISCARDED, "there was no room to keep what the rollback has removed of %s"),
                        warning(
                                Kind.CHECKOUT,
                                "git may report restored files of the repository %s as changed until `git status` has run"))
                .flatMap(some -> some)
                .toList();
    }

    private Stream<Reason> warning(Kind kind, String pattern) {
        List<String> all = of(kind);
        String named = String.join(", ", all.subList(0, Math.min(all.size(), MAX_NAMED)))
                + (all.size() > MAX_NAMED ? " and others" : "");
        Obstacle code = kind == Kind.UNDONE ? Obstacle.RESTART : Obstacle.CHANGED_FILE;
        return all.isEmpty()
                ? Stream.empty()
                : Stream.of(code.warning(pattern.replace("%s", PlainText.ofBytes(named))));
    }

    /** Removes the notes that the user has seen, because the job has run since. */
    void forgetReported() {
        if (texts.keySet().retainAll(Set.of(Kind.DIRECTORY, Kind.RECREATED))) {
            copyTo(firstLog);
        }
    }

    /** Stores all notes for the log with a number. */
    public void copyTo(long log) {
        StringBuilder all = new StringBuilder();
        texts.forEach((kind, known) -> known.forEach(text -> all.append(encode(kind, text))));
        if (!all.isEmpty() || log == firstLog) {
            fileOf(log).write(all.toString(), O_TRUNC);
        }
    }
}
