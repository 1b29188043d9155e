package org.fulcrum.runtime.security;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives callers their roles, by the configuration of this node. Root is always an administrator.
 *
 * @param self identity of this node
 * @param roles the users and groups of each role, see {@link SecuritySettings#roles}
 * @param accounts finds a user by name or number
 */
public record RoleResolver(
        Identity self, Supplier<Map<Role, List<String>>> roles, Function<String, Optional<Account>> accounts) {
    /** Returns the caller for a user at the local socket. */
    public Caller localUser(int uid) {
        Account account = accountOf(uid);
        return new Caller(account.name(), roleOf(account), self.name(), uid);
    }

    /**
     * Returns the caller of a request from another member. A person is what the certificate says. A node of this site
     * vouches for its user, who gets the lower of the roles on the two nodes. The users of other sites own nothing
     * here.
     *
     * @param claimed the caller as the other member states it
     */
    public Caller remoteCaller(Identity peer, Caller claimed) {
        if (!peer.isNode()) {
            Account account = accountOf(peer);
            return new Caller(peer.name(), peer.role().orElseGet(() -> roleOf(account)), claimed.node(), account.uid());
        }
        if (!peer.site().equals(self.site())) {
            return new Caller(peer.site() + "/" + claimed.name(), claimed.role(), peer.name(), Caller.NO_UID);
        }
        Role here = Role.OWNER.includes(claimed.role()) ? claimed.role() : roleOf(accountOf(claimed.uid()));
        return new Caller(
                claimed.name(), here.includes(claimed.role()) ? claimed.role() : here, peer.name(), claimed.uid());
    }

    /**
     * Returns a verified caller as this node must state it to other nodes. They do not see a person's certificate, and
     * would lower its role to that of the account. So this node vouches for such a role with the user id of root.
     */
    public Caller forwarded(Caller caller) {
        return Role.OWNER.includes(caller.role())
                        || roleOf(accountOf(caller.uid())).includes(caller.role())
                ? caller
                : new Caller(caller.name(), caller.role(), caller.node(), 0);
    }

    /** Returns whether a local user may see the programs of other users. */
    public boolean isViewer(int uid) {
        return isViewer(() -> accountOf(uid));
    }

    /** Returns whether the holder of a certificate may see the cluster. */
    public boolean isViewer(Identity holder) {
        return holder.isNode() || holder.role().isPresent() || isViewer(() -> accountOf(holder));
    }

    private boolean isViewer(Supplier<Account> account) {
        return members(Role.VIEWER).contains("*")
                || isListed(account.get(), Role.VIEWER)
                || roleOf(account.get()) != Role.OWNER;
    }

    private Role roleOf(Account account) {
        if (account.uid() == 0 || isListed(account, Role.ADMIN)) {
            return Role.ADMIN;
        }
        return isListed(account, Role.OPERATOR) ? Role.OPERATOR : Role.OWNER;
    }

    private boolean isListed(Account account, Role role) {
        return members(role).stream()
                .anyMatch(entry -> entry.startsWith("@")
                        ? account.groups().contains(entry.substring(1))
                        : entry.equals("*") || entry.equals(account.name()));
    }

    private List<String> members(Role role) {
        return roles.get().getOrDefault(role, List.of());
    }

    private Account accountOf(int uid) {
        return accounts.apply(Integer.toUnsignedString(uid))
                .filter(found -> found.uid() == uid)
                .orElse(Account.unknown(uid));
    }

    private Account accountOf(Identity person) {
        return accounts.apply(person.name())
                .filter(found -> found.name().equals(person.name()))
                .orElse(new Account(person.name(), Caller.NO_UID, Set.of()));
    }
}
