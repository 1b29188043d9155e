package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.RecordFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the address of each process's mailbox. Usually, the address names the home and the pid of its owner. But an
 * address stays for life, and a process gets another home and pid with its job. This class stores these exceptions.
 * Thread-safe.
 */
public final class MailOwners {
    private static final Logger LOG = LoggerFactory.getLogger(MailOwners.class);
    private static final int VERSION = 1;
    private static final int MAX_DEPARTURES = 65_536;
    private static final long TICK_NANOS = 1_000_000_000L / ProcFs.TICKS_PER_SECOND;

    /** A process of this node, and the name of its mailbox. The next runtime reads these fields in this order. */
    public record Owner(ProcessId process, int uid, String address) {}

    private final String node;
    private final RecordFiles<Owner> files;
    private final Map<Address, Owner> atHome = new ConcurrentHashMap<>();
    private final Map<ProcessKey, Address> byKey = new ConcurrentHashMap<>();

    private final Map<ProcessKey, Address> plainGuests = new ConcurrentHashMap<>();

    /** The new homes of the latest owners that have left with their jobs; empty for those that have ended. */
    private final SequencedMap<Address, String> departures = new LinkedHashMap<>();

    /** Reads what an earlier runtime has stored. */
    MailOwners(Path runDirectory, String node) throws IOException {
        this.node = node;
        files = new RecordFiles<>(runDirectory.resolve("mail-owners"), ".owner", Owner.class, VERSION);
        files.readAll().forEach(this::index);
    }

    private void index(Owner owner) {
        Address address = Address.parse(owner.address()).orElseThrow();
        atHome.put(address, owner);
        byKey.put(keyOf(owner.process().pid()), address);
    }

    ProcessKey keyOf(int pid) {
        return new ProcessKey(node, pid);
    }

    /**
     * Returns whether a mailbox belongs to a process. The address of a moved job may look like that of a later process.
     */
    boolean isOwn(ProcessKey key, Address address) {
        Address other = byKey.get(key);
        return other != null ? other.equals(address) : names(address, key) && !isOfMovedJob(address);
    }

    private static boolean names(Address address, ProcessKey key) {
        return address.home().equals(key.home()) && address.pid() == key.pid();
    }

    /** Returns a glob for the name of a process's mailbox. */
    String patternOf(ProcessKey key) {
        return Optional.ofNullable(byKey.get(key)).map(Address::fileName).orElse(key.home() + ":" + key.pid() + ":*");
    }

    boolean hasOwnerAtHome() {
        return !atHome.isEmpty();
    }

    boolean isOfMovedJob(Address address) {
        return byKey.containsValue(address);
    }

    /** Returns the process of this node that owns a mailbox. The process may be away. */
    Optional<ProcessId> livingOwner(Address address) {
        return Optional.ofNullable(atHome.get(address))
                .map(Owner::process)
                .or(() -> Optional.of(new ProcessId(address.pid(), address.start()))
                        .filter(_ -> address.home().equals(node)))
                .filter(ProcessId::exists);
    }

    /** Stores the address of a process of this node, or of a guest. */
    synchronized void add(ProcessKey key, int uid, Address address) throws IOException {
        if (!key.home().equals(node)) {
            addGuest(key, address);
            return;
        }
        Owner owner = new Owner(ProcessId.of(key.pid()), uid, address.fileName());
        if (!livingOwner(address).equals(Optional.of(owner.process()))) {
            files.store(address.fileName(), owner);
            Optional.ofNullable(atHome.get(address))
                    .ifPresent(earlier -> byKey.remove(keyOf(earlier.process().pid()), address));
            index(owner);
            departures.remove(address);
        }
    }

    /** Returns the address that a guest has brought or announced. */
    Optional<Address> addressOfGuest(ProcessKey key) {
        return Optional.ofNullable(byKey.getOrDefault(key, plainGuests.get(key)));
    }

    void addGuest(ProcessKey key, Address address) {
        (names(address, key) ? plainGuests : byKey).put(key, address);
    }

    /**
     * Searches for the process that has created a mailbox in a moved job. That process sees another pid and start than
     * this node.
     */
    void findCreator(Address address, int uid) throws IOException {
        if (livingOwner(address).isPresent()
                || isOfMovedJob(address)
                || address.equals(plainGuests.get(new ProcessKey(address.home(), address.pid())))) {
            return;
        }
        for (int pid : ProcFs.numbersIn(Path.of("/proc"))) {
            if (ProcFs.realId(pid, "Uid").equals(Optional.of(uid)) && isCreator(pid, address)) {
                add(keyOf(pid), uid, address);
                return;
            }
        }
    }

    private static boolean isCreator(int pid, Address address) {
        try {
            if (PidNamespace.innerId(pid) != address.pid()) {
                return false;
            }
            long shiftTicks = (Clocks.of(pid).boot() - Clocks.now().boot()) / TICK_NANOS;
            return Math.abs(ProcFs.startTime(pid).orElse(0L) + shiftTicks - address.start()) <= ProcFs.TICKS_PER_SECOND
                    && ProcFs.mappings(pid).stream().anyMatch(v -> addressOf(v).equals(Optional.of(address)));
        } catch (IOException | KernelException ended) {
            return false;
        }
    }

    /** Returns the address of the mailbox that a mapping shows. */
    static Optional<Address> addressOf(Vma v) {
        return v.mailbox()
                ? Address.parse(v.path().replaceFirst(".*/\\+?", "").replace(" (deleted)", ""))
                : Optional.empty();
    }

    /** Forgets the address of a process whose mailbox is no longer on this node. */
    synchronized void remove(ProcessKey key) {
        plainGuests.remove(key);
        Address address = byKey.remove(key);
        if (address != null && key.home().equals(node) && atHome.remove(address) != null) {
            try {
                files.delete(address.fileName());
            } catch (IOException e) {
                LOG.warn(
                        LogEvent.MAILBOX_ERROR,
                        "cannot forget the owner of the mailbox {}: {}",
                        address,
                        e.getMessage());
            }
        }
    }

    /** Stores that a process of this node has left with its job. The new home is empty if the process has ended. */
    synchronized void depart(ProcessId process, String newHome) {
        depart(addressOfOwner(process), newHome);
    }

    synchronized void depart(Address address, String newHome) {
        departures.putIfAbsent(address, newHome);
        if (departures.size() > MAX_DEPARTURES) {
            departures.pollFirstEntry();
        }
    }

    /** Returns the address that a process of this node has, or would have with a mailbox. */
    Address addressOfOwner(ProcessId process) {
        return byKey.getOrDefault(
                keyOf(process.pid()), new Address(node, process.pid(), Math.max(0, process.startTicks())));
    }

    /** Returns the stored owners that no longer exist. */
    List<Owner> ended() {
        return atHome.values().stream()
                .filter(owner -> !owner.process().exists())
                .toList();
    }

    /** Returns what this node knows about a mailbox without a living owner here. */
    synchronized MailboxLocation locateWithoutOwner(Address address) {
        String newHome = departures.get(address);
        if (newHome == null) {
            return MailboxLocation.disowned(
                    address.home().equals(node) ? MailboxLocation.Code.ENDED : MailboxLocation.Code.UNKNOWN, node);
        }
        return newHome.isEmpty()
                ? MailboxLocation.of(MailboxLocation.Code.ENDED)
                : MailboxLocation.disowned(MailboxLocation.Code.UNKNOWN, newHome);
    }
}
