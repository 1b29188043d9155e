package org.fulcrum.runtime.member.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;

class SystemAccountsTest {
    @Test
    void accountsComeFromTheSystem() {
        assertEquals(Optional.of("nobody"), new SystemAccounts().find("65534").map(Account::name));
        assertEquals(Optional.empty(), new SystemAccounts().find("--no-such-user"));
        assertEquals(
                Optional.of(new Account("ann@ad", -2, Set.of("domain users", "sudo"))),
                SystemAccounts.parse("uid=4294967294(ann@ad) gid=5 groups=5,513(domain users),27(sudo)\n"));
    }

    @SecondTier
    @Test
    void slowFirstLookupStillFindsTheUser() {
        Optional<Account> ann = Optional.of(new Account("ann", 1000, Set.of()));
        SystemAccounts accounts = new SystemAccounts(_ -> new CompletableFuture<Optional<Account>>()
                .completeOnTimeout(ann, 4, TimeUnit.SECONDS)
                .join());

        assertEquals(ann, accounts.find("1000"));
    }
}
