package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.mailbox.MailPaths;
import org.fulcrum.runtime.mailbox.MailboxFile;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/** The mailbox of a body, if the body has one. */
public final class GuestMail {
    /** Suffix of the path with which a program requests an epoll(7) descriptor. */
    private static final String EPOLL_SUFFIX = ".epoll";

    private final Mailboxes mailboxes;
    private volatile ProcessKey key;
    private final int uid;
    private final int gid;
    private final MailPaths paths;
    private volatile Set<Object> files = Set.of();

    /** The pid as the program sees it. In a moved job, this is not the pid of the key. */
    private volatile int ownPid;

    /**
     * A descriptor that can be given to the body. The method returns false if there is no such descriptor, or if the
     * body does not accept it.
     */
    interface Connection {
        boolean give(IntPredicate installer);
    }

    /**
     * Creates the access to the mailbox of a body.
     *
     * @param mailboxes mailboxes on this node
     * @param key process to which the body belongs
     * @param homeUid user id of the process on its home node
     * @param owner user of this node that owns the mailbox
     */
    public GuestMail(Mailboxes mailboxes, ProcessKey key, int homeUid, HostUser owner) {
        this.mailboxes = mailboxes;
        this.key = key;
        uid = owner.uid();
        gid = owner.gid();
        paths = mailboxes.mailPaths(() -> this.key, homeUid, owner);
    }

    /**
     * Returns the mailbox that a path names, if the mailbox belongs to the program's user. The path may come from this
     * node or from a node where the program ran before. Returns empty for any other path.
     */
    Optional<MailboxFile> file(String path) {
        return paths.file(path);
    }

    /**
     * Accepts the address that the program has chosen for its new mailbox, if that address has the program's pid and is
     * free.
     */
    void announceCreation(String path) {
        Optional<Address> address = paths.file(path)
                .filter(file -> !Files.exists(file.path()))
                .flatMap(file -> Address.parse(String.valueOf(file.path().getFileName())))
                .filter(chosen -> chosen.pid() == ownPid);
        address.ifPresent(chosen -> mailboxes.assignToGuest(key, chosen));
    }

    /** Stores that the body has created its own mailbox here, so that the file is removed with the body. */
    void finishCreation() {
        mailboxes.visibleIdentity(key, uid).ifPresent(created -> files = Set.of(created));
    }

    /** Returns the program's own connection that a path names. Returns empty for any other path. */
    Optional<Connection> connection(String path) {
        return paths.connection(path)
                .map(name -> name.endsWith(EPOLL_SUFFIX)
                        ? GuestMail::giveEpoll
                        : installer -> mailboxes.connections(uid).give(name, installer));
    }

    private static boolean giveEpoll(IntPredicate installer) {
        try (Epoll epoll = new Epoll()) {
            return installer.test(epoll.fd());
        }
    }

    /**
     * Returns the image from which the body is built, with the program's mailbox on this node. Adds the mailbox to
     * {@code bodyFiles}.
     */
    public ProcessImage imageForBody(ProcessImage image, BodyFiles bodyFiles) throws IOException {
        Mailboxes.Arrival arriving = mailboxes.prepareArrival(key, image, uid, gid);
        files = arriving.files();
        ownPid = image.pid();
        for (Vma v : arriving.image().mappings()) {
            if (v.mailbox()
                    && !bodyFiles.add(v.path(), (int) new MailboxFile(Path.of(v.path()), true, uid, gid).open(0))) {
                throw new IOException("cannot open the mailbox " + v.path());
            }
        }
        return arriving.image();
    }

    /** Lets the mailbox belong to the key that the stopped body has got from a new home node. */
    public void changeKey(ProcessKey next) {
        mailboxes.changeGuestKey(key, next);
        key = next;
    }

    /** Returns whether the body has brought or created a mailbox. */
    public boolean hasMailbox() {
        return !files.isEmpty();
    }

    /** Makes the mailbox available to senders, because the body now runs on this node. */
    public void makeAvailable() {
        mailboxes.showMailbox(key, uid);
    }

    /** Returns the image for the move to another node. The image does not contain the mailboxes of other processes. */
    public ProcessImage imageForMove(ProcessImage image) {
        return mailboxes.imageForMove(key, image);
    }

    /** Seals the mailbox of the stopped body, so that senders can no longer write to it. */
    public void seal() {
        mailboxes.seal(key, uid);
    }

    /** Opens the mailbox for senders again, because the body resumes on this node. */
    public void unseal() {
        mailboxes.unseal(key, uid);
    }

    /** Removes the mailbox files of a body that is no longer on this node. */
    public void removeFiles() {
        mailboxes.removeMailboxes(key, uid, files);
    }
}
