package org.fulcrum.runtime.member.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.access.SystemAccounts;
import org.fulcrum.runtime.security.Account;

/**
 * Finds user names without waiting. Reads /etc/passwd at most once every 10 s. Asks the system for other users, such as
 * those of LDAP, and returns their numbers until it has answered. Not thread-safe.
 */
public final class UserNames {
    private static final long MAX_AGE_NANOS = 10_000_000_000L;
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private final Path file;
    private final SystemAccounts accounts = new SystemAccounts();
    private Map<Integer, String> names = Map.of();
    private long readAt = System.nanoTime() - MAX_AGE_NANOS;

    public UserNames(Path file) {
        this.file = file;
    }

    /** Returns the name of a user, or the user id as text if the user has no name. */
    public String of(int uid) {
        if (System.nanoTime() - readAt >= MAX_AGE_NANOS) {
            names = read();
            readAt = System.nanoTime();
        }
        String number = Integer.toString(uid);
        return Optional.ofNullable(names.get(uid))
                .or(() -> accounts.findWithoutWaiting(number).map(Account::name))
                .orElse(number);
    }

    private Map<Integer, String> read() {
        Map<Integer, String> read = new HashMap<>();
        try {
            if (Files.size(file) <= MAX_BYTES) {
                TextFile.decode(Files.readAllBytes(file)).lines().forEach(line -> addUser(line, read));
            }
        } catch (IOException unreadable) {
            return names;
        }
        return read;
    }

    private static void addUser(String line, Map<Integer, String> names) {
        String[] fields = line.split(":", 4);
        if (fields.length == 4 && fields[2].matches("[0-9]{1,9}")) {
            names.putIfAbsent(Integer.valueOf(fields[2]), fields[0]);
        }
    }
}
