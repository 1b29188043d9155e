package org.fulcrum.runtime.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleResolverTest {
    private static final List<Account> ACCOUNTS = List.of(
            new Account("root", 0, Set.of()),
            new Account("ada", 1000, Set.of("wheel")),
            new Account("olga", 1001, Set.of()),
            new Account("vic", 1002, Set.of("staff")),
            new Account("wheel", 1003, Set.of()));
    private static final Caller CLAIMS_ROOT = new Caller("root", Role.ADMIN, "n9", 0);

    private final RoleResolver people = new RoleResolver(
            Identity.node("a", "n1"),
            () -> Map.of(Role.ADMIN, List.of("@wheel"), Role.OPERATOR, List.of("olga"), Role.VIEWER, List.of("@staff")),
            user -> ACCOUNTS.stream()
                    .filter(a -> user.equals(a.name()) || user.equals(String.valueOf(a.uid())))
                    .findFirst());

    @ParameterizedTest
    @CsvSource({
        "0,root,ADMIN,true",
        "1000,ada,ADMIN,true",
        "1001,olga,OPERATOR,true",
        "1002,vic,OWNER,true",
        "1003,wheel,OWNER,false",
        "77,uid:77,OWNER,false"
    })
    void localUserHasTheConfiguredRole(int uid, String name, Role role, boolean viewer) {
        assertEquals(new Caller(name, role, "n1", uid), people.localUser(uid));
        assertEquals(viewer, people.isViewer(uid));
    }

    @Test
    void personIsWhatTheCertificateSays() {
        assertEquals(
                new Caller("ada", Role.VIEWER, "n9", 1000),
                people.remoteCaller(Identity.person("a", "ada", Role.VIEWER), CLAIMS_ROOT));
        assertEquals(
                new Caller("olga", Role.OPERATOR, "n9", 1001), people.remoteCaller(withoutRole("olga"), CLAIMS_ROOT));
        assertEquals(
                new Caller("0", Role.OWNER, "n9", Caller.NO_UID), people.remoteCaller(withoutRole("0"), CLAIMS_ROOT));
        assertFalse(people.isViewer(withoutRole("stranger")));
    }

    private static Identity withoutRole(String name) {
        return new Identity("a", Identity.Kind.PERSON, name, Optional.empty());
    }

    @Test
    void userOfAnotherNodeGetsTheLowerRole() {
        Identity n2 = Identity.node("a", "n2");
        assertEquals(
                new Caller("olga", Role.OPERATOR, "n2", 1001),
                people.remoteCaller(n2, new Caller("olga", Role.ADMIN, "n9", 1001)));
        assertEquals(
                Role.OPERATOR,
                people.remoteCaller(n2, new Caller("ada", Role.OPERATOR, "n2", 1000))
                        .role());
    }

    @Test
    void equalUserIdAtAnotherSiteOwnsNothing() {
        Caller caller = people.remoteCaller(Identity.node("b", "m1"), new Caller("vic", Role.OWNER, "m1", 1002));
        assertThrows(OperatorException.class, () -> caller.requireControlOf(new ProcessKey("n1", 5), 1002));
    }
}
