package org.fulcrum.runtime.linux.sys;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.platform.SiteUser;

/** Decides which user of this node stands for the user of a guest (docs/administrators/isolation.md). Thread-safe. */
public final class HostUsers {
    /** First id that is reserved for guests. This id itself owns nothing. */
    private static final int FIRST_ID = 0x7000_0000;

    private static final int MAX_USERS = 65_535;
    private static final HostUser NOBODY = new HostUser(65_534, 65_534);

    /** False in a container with a user namespace, which usually has only the first 65,536 ids. */
    private static final boolean HAS_ALL_IDS =
            KernelFiles.read(Path.of("/proc/self/uid_map")).contains("4294967295");

    private final String localSite;
    private final Map<SiteUid, Integer> ids = new HashMap<>();
    private final Map<Integer, SiteUid> accounts = new HashMap<>();

    /**
     * A user id of a site.
     *
     * @param site name of the site
     * @param uid user id at this site
     */
    public record SiteUid(String site, int uid) {}

    /** Creates the users of a node of the given site. */
    public HostUsers(String localSite) {
        this.localSite = localSite;
    }

    /** Returns whether a site is the local site. */
    public boolean isLocal(String site) {
        return site.equals(localSite);
    }

    /** Returns the user that runs the body of a guest. Neither its user nor its group is root. */
    public HostUser forBody(SiteUser user) {
        if (isLocal(user.site()) && user.uid() != 0) {
            return new HostUser(user.uid(), user.gid() == 0 ? NOBODY.gid() : user.gid());
        }
        return HAS_ALL_IDS ? reserve(user) : NOBODY;
    }

    /** Returns the user with whose rights files are compared and mapped. Users of other sites get only public files. */
    public HostUser forFiles(SiteUser user) {
        if (isLocal(user.site())) {
            return new HostUser(user.uid(), user.gid());
        }
        return HAS_ALL_IDS ? new HostUser(FIRST_ID, FIRST_ID) : NOBODY;
    }

    /** Returns the user that owns the mailbox of a guest. Its id is the name of the mailbox's directory. */
    public HostUser forMail(SiteUser user) {
        return isLocal(user.site()) ? new HostUser(user.uid(), user.gid()) : reserve(user);
    }

    /** Returns the user id that {@link #forMail} gives to an account; empty if the account can have no mailbox here. */
    public synchronized Optional<Integer> findMailUid(SiteUid account) {
        return isLocal(account.site())
                ? Optional.of(account.uid()).filter(uid -> !accounts.containsKey(uid))
                : Optional.ofNullable(ids.get(account));
    }

    /** Returns the account for which a user id of this node stands. */
    public synchronized SiteUid accountOf(int hostUid) {
        return accounts.getOrDefault(hostUid, new SiteUid(localSite, hostUid));
    }

    private synchronized HostUser reserve(SiteUser user) {
        SiteUid account = new SiteUid(user.site(), user.uid());
        int id = ids.getOrDefault(account, FIRST_ID + 1 + ids.size());
        if (id > FIRST_ID + MAX_USERS) {
            throw new IllegalStateException("all " + MAX_USERS + " user ids for guests are in use; restart the node");
        }
        ids.put(account, id);
        accounts.put(id, account);
        return new HostUser(id, id);
    }
}
