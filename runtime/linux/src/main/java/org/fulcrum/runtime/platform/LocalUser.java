package org.fulcrum.runtime.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.file.TextFile;

/**
 * A person's account in {@code /etc/passwd}. Unlike accounts of a directory service, these often differ between
 * machines.
 */
public record LocalUser(String name, int uid) {
    /** Max number of users in a list. Such a list fits into one message. */
    private static final int MAX_USERS = 1_500;

    /** Matches the ids from 1000. Lower ids belong to system accounts, which differ without harm. */
    private static final Pattern LINE = Pattern.compile("(?m)^(?!nobody:)([\\w.@-]{1,32}):[^:]*:([0-9]{4,9}):");

    /** Returns the users of this machine; none if the file cannot be read. */
    public static List<LocalUser> all() {
        try {
            return LINE.matcher(TextFile.decode(Files.readAllBytes(Path.of("/etc/passwd"))))
                    .results()
                    .limit(MAX_USERS)
                    .map(line -> new LocalUser(line.group(1), Integer.parseInt(line.group(2))))
                    .toList();
        } catch (IOException missing) {
            return List.of();
        }
    }
}
