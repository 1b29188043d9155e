package org.fulcrum.runtime.job.examination;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Recognizes the databases of SQLite, which notices if an open database is replaced by a copy. */
public final class SqliteFiles {
    private static final String MARK = "SQLite format 3";
    private static final int WRITE_VERSION_OFFSET = 18;
    private static final int COMMITS_OFFSET = 24;
    private static final int HEADER_BYTES = 28;

    private SqliteFiles() {}

    /** Returns whether a regular file is a database. */
    public static boolean isDatabase(UserAgent agent, String path) {
        return headerOf(agent, path).isPresent();
    }

    /** Returns whether a database has a rollback journal. SQLite then compares the inode number before each write. */
    public static boolean hasJournal(UserAgent agent, String path) {
        return headerOf(agent, path)
                .filter(header -> header.get(WRITE_VERSION_OFFSET) == 1)
                .isPresent();
    }

    /** Returns the change counter of a database; 0 for another file. */
    public static long commitsOf(UserAgent agent, String path) {
        return headerOf(agent, path)
                .map(header -> Integer.toUnsignedLong(header.getInt(COMMITS_OFFSET)))
                .orElse(0L);
    }

    private static Optional<ByteBuffer> headerOf(UserAgent agent, String path) {
        ByteBuffer start = UncachedFile.readStart(agent, path, 0, HEADER_BYTES);
        return SystemCalls.text(start, 0).equals(MARK)
                ? Optional.of(start.order(ByteOrder.BIG_ENDIAN))
                : Optional.empty();
    }
}
