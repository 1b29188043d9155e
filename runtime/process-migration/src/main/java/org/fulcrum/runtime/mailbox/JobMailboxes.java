package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.Vma;

/** The mailboxes of one user's job while the job gets a new home. A later runtime may repeat each step. Thread-safe. */
public record JobMailboxes(Mailboxes mailboxes, JobUser user) {
    /** Returns whether a path is the socket at which processes take their direct connections. */
    public static boolean isConnectionSocket(String path) {
        return path.endsWith("/" + Mailboxes.DIRECTORY + "/" + ConnectionServer.NAME);
    }

    private ProcessKey keyOf(int pid) {
        return mailboxes.owners().keyOf(pid);
    }

    /**
     * Returns whether a mapping of a process is its own mailbox. A deputy has none, because its body has the mailbox.
     */
    public boolean isOwn(int pid, Vma mapping) {
        if (Mailboxes.isHidden(mapping)) {
            return false;
        }
        MailOwners.addressOf(mapping)
                .filter(address -> address.pid() == PidNamespace.innerId(pid))
                .ifPresent(address -> mailboxes.findOwner(mailboxes.file(address, user.uid())));
        return mailboxes.isOwn(keyOf(pid), mapping);
    }

    /** Seals the mailbox of a frozen process. */
    public void seal(int pid) {
        mailboxes.seal(keyOf(pid), user.uid());
    }

    /** Opens the mailboxes again, because the job stays. */
    public void unseal(Collection<ProcessId> processes) {
        mailboxes.unseal(processes.stream()
                .flatMap(process -> mailboxes.visibleFile(keyOf(process.pid()), user.uid()).stream())
                .toList());
    }

    /** Creates a hidden, empty mailbox for a process of the new copy. {@code path} is its path at the old home. */
    public Path create(String path, ProcessId owner) throws IOException {
        Address address = Address.parse(FileCalls.name(path))
                .orElseThrow(() -> new IOException("the image has an invalid mailbox"));
        Path directory = mailboxes.userDirectory(user.uid(), user.gid());
        if (!directory.toString().equals(FileCalls.parent(path))) {
            throw new IOException("the job expects its mailboxes in " + FileCalls.parent(path)
                    + "; give run.directory the same value on all nodes");
        }
        // The file comes first, because a dead owner without a hidden mailbox counts as ended.
        Path file = mailboxes.replaceHidden(address, user.uid(), user.gid());
        mailboxes.owners().add(keyOf(owner.pid()), user.uid(), address);
        return file;
    }

    /** Opens the mailboxes of the new copy. The job may also create its first mailbox here. */
    public void show(Collection<ProcessId> processes) throws IOException {
        Path unusedDirectory = mailboxes.userDirectory(user.uid(), user.gid());
        mailboxes.show(processes.stream()
                .flatMap(process -> mailboxes.hiddenFile(keyOf(process.pid()), user.uid()).stream())
                .toList());
    }

    /** Removes the mailboxes of the old copy, and sends later senders to the new home. */
    public void forward(Collection<ProcessId> processes, String newHome) {
        for (ProcessId process : processes) {
            mailboxes.owners().depart(process, newHome);
            mailboxes.removeMailboxes(keyOf(process.pid()), user.uid());
        }
    }

    /** Returns the addresses of the old copy, for {@link #restoreForwarding}. */
    public List<String> addressesOf(Collection<ProcessId> processes) {
        return processes.stream()
                .map(process -> mailboxes.owners().addressOfOwner(process).fileName())
                .toList();
    }

    /** Repeats the forwarding of an earlier runtime. Otherwise, this node would report the owners as ended. */
    public void restoreForwarding(List<String> addresses, String newHome) {
        addresses.stream()
                .flatMap(name -> Address.parse(name).stream())
                .forEach(address -> mailboxes.owners().depart(address, newHome));
    }
}
