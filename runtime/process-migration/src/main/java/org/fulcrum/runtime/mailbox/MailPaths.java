package org.fulcrum.runtime.mailbox;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.linux.sys.HostUser;

/**
 * Translates the paths by which a process names the mailboxes of its user. A path may come from another node, if the
 * process was there when it received the path.
 *
 * @param directory directory on this node for the mailboxes of all users
 * @param uid user id of the process on its home node
 * @param owner user of this node that owns the mailboxes
 * @param isOwn tests whether an address is that of the process
 */
public record MailPaths(Path directory, int uid, HostUser owner, Predicate<Address> isOwn) {
    private static final Pattern CONNECTION = Pattern.compile("[io][0-9]{1,4}|epoll");

    /** Returns the mailbox that a path names, or empty if the path does not name a mailbox of this user. */
    public Optional<MailboxFile> file(String path) {
        return name(path)
                .filter(name -> Address.parse(name).isPresent())
                .map(name -> new MailboxFile(
                        directory.resolve(Integer.toString(owner.uid())).resolve(name),
                        isOwn(name),
                        owner.uid(),
                        owner.gid()));
    }

    /**
     * Returns the name of the connection that a path names ({@link Connections}), or empty if the path does not name a
     * connection of this process.
     */
    public Optional<String> connection(String path) {
        return name(path).filter(name -> {
            int dot = name.lastIndexOf('.');
            return dot > 0 && CONNECTION.matcher(name.substring(dot + 1)).matches() && isOwn(name.substring(0, dot));
        });
    }

    private boolean isOwn(String name) {
        return Address.parse(name).filter(isOwn).isPresent();
    }

    private Optional<String> name(String path) {
        String[] names = path.split("/", -1);
        int last = names.length - 1;
        boolean belongsToUser = path.startsWith("/")
                && last > 2
                && names[last - 2].equals(Mailboxes.DIRECTORY)
                && names[last - 1].equals(Integer.toString(uid));
        return belongsToUser ? Optional.of(names[last]) : Optional.empty();
    }
}
