package org.fulcrum.runtime.move;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;

/** Peers for tests: each node accepts all processes, and no node knows a mailbox. */
public record AllWelcome() implements Peers {
    @Override
    public Reservation.Reply reserve(String node, Reservation.Request request) {
        return new Reservation.Reply(List.of(), "127.0.0.1", 7801, "");
    }

    @Override
    public List<String> siteNodes() {
        return List.of();
    }

    @Override
    public boolean isInLocalSite(String node) {
        return true;
    }

    @Override
    public MailboxLocation locateMailbox(String node, MailboxQuery query) {
        return MailboxLocation.of(MailboxLocation.Code.UNKNOWN);
    }

    @Override
    public CompletableFuture<List<FileIdentity.Match>> compareFiles(
            String node, SiteUser user, List<FileIdentity> files) {
        return CompletableFuture.completedFuture(Collections.nCopies(files.size(), FileIdentity.Match.SAME));
    }
}
