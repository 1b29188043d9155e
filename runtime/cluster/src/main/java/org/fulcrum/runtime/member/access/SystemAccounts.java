package org.fulcrum.runtime.member.access;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Account;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds users by name or number, also in LDAP and other sources of nsswitch.conf. Runs {@code id}, because a call of
 * the C library would have no timeout. Stores each answer for 60 s.
 */
public final class SystemAccounts {
    private static final Logger LOG = LoggerFactory.getLogger(SystemAccounts.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(60);
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    /** Without an earlier answer, a user has no name and no groups, and a node refuses this user's jobs. */
    private static final Duration MAX_FIRST_WAIT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_USERS = 4096;
    private static final Pattern NUMBER_AND_NAME = Pattern.compile("[=,]([0-9]{1,10})\\((.{0,256}?)\\)(?=[ ,]|$)");
    private static final Account ROOT = new Account("root", 0, Set.of());

    /** Asks the system for a user. */
    interface Source {
        Optional<Account> ask(String user) throws IOException;
    }

    private record Lookup(
            long startNanos, Duration maxWait, CompletableFuture<Optional<Account>> answer, Optional<Account> earlier) {
        Optional<Account> known() {
            return answer.getNow(earlier);
        }

        /** A slow lookup continues, and its answer counts as soon as it arrives. */
        Optional<Account> await() {
            long leftNanos = startNanos + maxWait.toNanos() - System.nanoTime();
            return answer.copy()
                    .completeOnTimeout(earlier, leftNanos, TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();
    private final Source source;

    /** Creates an object that has no answers yet. */
    public SystemAccounts() {
        this(SystemAccounts::ask);
    }

    SystemAccounts(Source source) {
        this.source = source;
    }

    /**
     * Returns the account with this name or number; empty if there is none. Waits at most 10 s for the first lookup of
     * a user, and 3 s for later ones. If a lookup fails or takes longer, the last answer stays.
     */
    public Optional<Account> find(String user) {
        if (user.equals("0") || user.equals(ROOT.name())) {
            return Optional.of(ROOT);
        }
        return lookUp(user).await();
    }

    /** Returns the last answer, and starts a lookup if one is due. */
    public Optional<Account> findWithoutWaiting(String user) {
        return lookUp(user).known();
    }

    private Lookup lookUp(String user) {
        long now = System.nanoTime();
        if (lookups.size() > MAX_USERS) {
            lookups.clear();
        }
        return lookups.compute(
                user,
                (key, last) -> last != null && now - last.startNanos() < MAX_AGE.toNanos()
                        ? last
                        : new Lookup(
                                now,
                                last == null ? MAX_FIRST_WAIT : MAX_WAIT,
                                CompletableFuture.supplyAsync(() -> askOrKeep(key, last), Thread::startVirtualThread),
                                last == null ? Optional.empty() : last.known()));
    }

    private Optional<Account> askOrKeep(String user, @Nullable Lookup last) {
        try {
            return source.ask(user);
        } catch (IOException failed) {
            LOG.warn(
                    LogEvent.ACCOUNT_LOOKUP_FAILED,
                    "cannot look up user {}, trying again in 60 s: {}",
                    user,
                    failed.getMessage());
            return last == null ? Optional.empty() : last.known();
        }
    }

    private static Optional<Account> ask(String user) throws IOException {
        ProcessBuilder command = new ProcessBuilder("id", "--", user).redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().put("LC_ALL", "C");
        return parse(ChildProcesses.run(command, TIMEOUT)
                .orElseThrow(() -> new IOException("`id` did not answer within " + TIMEOUT.toSeconds() + " s"))
                .output());
    }

    /** Reads a line such as {@code uid=1000(ann) gid=100(users) groups=100(users),27(sudo)}. */
    static Optional<Account> parse(String line) {
        List<MatchResult> names =
                NUMBER_AND_NAME.matcher(line.strip()).results().toList();
        return names.stream()
                .findFirst()
                .filter(user -> user.start() == "uid".length() && Long.parseLong(user.group(1)) >> Integer.SIZE == 0)
                .map(user -> new Account(
                        user.group(2),
                        Integer.parseUnsignedInt(user.group(1)),
                        names.stream().skip(1).map(group -> group.group(2)).collect(Collectors.toSet())));
    }
}
