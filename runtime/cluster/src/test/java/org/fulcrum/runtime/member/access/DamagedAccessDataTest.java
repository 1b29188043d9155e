package org.fulcrum.runtime.member.access;

import java.time.Instant;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;
import org.fulcrum.runtime.security.Caller;

/** Feeds the readers of the audit log and of accounts with damaged and oversized input. */
class DamagedAccessDataTest {

    private static final String LINE =
            "{\"version\":1,\"time\":\"2026-03-01T12:00:00.000+01:00\",\"caller\":\"ann\",\"process\":\"n1:7\"}\n";

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void auditLog(@ForAll long seed) throws Exception {
        AuditFilter filter = new AuditFilter(Instant.EPOCH, Instant.MAX, Set.of("ann"), Set.of("n1"), Set.of());
        Damage.ofFile(
                "audit.log",
                LINE.repeat(3),
                seed,
                Damage.Never.class,
                file -> AuditLog.in(file).latest(9, Caller.runtimeOf("n1"), filter));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void accounts(@ForAll long seed) throws Exception {
        Damage.ofText(
                "uid=1000(ann) gid=100(users) groups=100(users),27(hpc admins)",
                seed,
                Damage.Never.class,
                SystemAccounts::parse);
    }
}
