package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.security.SealKeys;

/**
 * A directory with what one rollback has removed. Any user can give a directory such a name. So only a directory with a
 * sealed note is ever deleted. The seal covers the name, the inode and the owner of the directory.
 *
 * @param agent has the rights of the directory's owner
 */
public record RolledBackFiles(UserAgent agent, String path) {
    private static final String NOTE = ".fulcrum-rolled-back";
    private static final String FIRST_LINE = "fulcrum-rolled-back 1\n";
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAX_NOTE_BYTES = 128;

    /** Writes the note. After a failure, the directory stays until its owner removes it. */
    public void seal(SealKeys.Key key) {
        withDirectory((status, directory) -> {
            // The user may have put a foreign directory there. A file server may give the files of root to another
            // user.
            if (!agent.owns(status) && agent.user().uid() != 0) {
                return;
            }
            String note = noteOf(status, key);
            long fd = agent.call(Nr.OPENAT, directory, NOTE, O_WRONLY | O_CREAT | O_EXCL, 0400);
            agent.call(Nr.WRITE, fd, note, note.length());
            agent.call(Nr.CLOSE, fd);
        });
    }

    /** Removes the directory if its note has the seal of one of the keys. */
    public void removeIfSealed(SealKeys keys) {
        withDirectory((status, directory) -> {
            ByteBuffer note = struct(MAX_NOTE_BYTES);
            long fd = agent.call(Nr.OPENAT, directory, NOTE, O_NONBLOCK | O_NOFOLLOW | O_NOCTTY);
            agent.call(Nr.PREAD64, fd, note, MAX_NOTE_BYTES, 0);
            agent.call(Nr.CLOSE, fd);
            if (agent.owns(status)
                    && keys.all().stream().anyMatch(key -> noteOf(status, key).equals(SystemCalls.text(note, 0)))) {
                agent.removeEntries(directory);
                agent.call(Nr.RMDIR, path);
            }
        });
    }

    /** Passes the status of the directory and a descriptor of the agent, if the path leads to a directory. */
    private void withDirectory(BiConsumer<FileStatus, Integer> work) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int own = pool.add(agent.tryOpen(path, O_PATH | O_DIRECTORY | O_NOFOLLOW));
            if (own >= 0) {
                int given = agent.give(own);
                work.accept(FileStatus.of(own), given);
                agent.call(Nr.CLOSE, given);
            }
        }
    }

    private String noteOf(FileStatus directory, SealKeys.Key key) {
        String facts = FIRST_LINE + directory.inode() + " " + directory.uid() + " " + FileCalls.name(path);
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.secret().getEncoded(), ALGORITHM));
            return FIRST_LINE + HexFormat.of().formatHex(mac.doFinal(facts.getBytes(StandardCharsets.ISO_8859_1)))
                    + "\n";
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
