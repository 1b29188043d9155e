package org.fulcrum.runtime.cli.doctor;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.member.access.SystemAccounts;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.platform.LocalUser;

/**
 * Compares the users of other nodes with those of this machine. Nodes identify users by number, so a guest or job gets
 * the rights of the user with its number. Thread-safe.
 */
final class UserComparison {
    private static final int MAX_NAMED = 10;

    private final Set<LocalUser> localUsers = Set.copyOf(LocalUser.all());
    private final SystemAccounts accounts = new SystemAccounts();

    Diagnosis compare(String node, List<LocalUser> itsUsers) {
        List<String> conflicts = itsUsers.stream()
                .filter(user -> !localUsers.contains(user))
                .flatMap(user -> conflict(user).stream())
                .limit(MAX_NAMED)
                .toList();
        return conflicts.isEmpty()
                ? Diagnosis.ok("users", node + " has the same user numbers")
                : Level.WARNING.of(
                        "users",
                        "programs get the rights of another user on " + node + ": " + String.join("; ", conflicts),
                        "give each user one number on all machines with `usermod -u NUMBER NAME`");
    }

    private Optional<String> conflict(LocalUser there) {
        return accounts.find(there.name())
                .or(() -> accounts.find(Integer.toString(there.uid())))
                .filter(here -> here.uid() != there.uid() || !here.name().equals(there.name()))
                .map(here -> "%s is %d there, but %s is %d here"
                        .formatted(there.name(), there.uid(), here.name(), here.uid()));
    }
}
