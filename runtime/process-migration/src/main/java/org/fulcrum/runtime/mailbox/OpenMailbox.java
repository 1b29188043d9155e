package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.postal.mailbox.Slots;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A mailbox whose owner runs on this node. One thread waits for messages that the owner sends to other nodes. */
final class OpenMailbox implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenMailbox.class);
    private static final long MAX_SLEEP_NANOS = 1_000_000_000;

    private final PostOffice office;
    private final int uid;
    private final MappedMailbox mapped;
    private final MailboxMemory memory;
    private final Map<Integer, OutgoingMail> outgoing = new HashMap<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * Opens a mailbox and starts its thread.
     *
     * @throws IOException if the file is not a mailbox, or not a complete one yet
     */
    OpenMailbox(PostOffice office, Path file, int uid) throws IOException {
        this.office = office;
        this.uid = uid;
        mapped = new MappedMailbox(file);
        memory = mapped.memory();
        thread = Thread.ofPlatform().daemon().name("mail of " + memory.owner()).start(this::watchDepartures);
    }

    Address owner() {
        return memory.owner();
    }

    int uid() {
        return uid;
    }

    boolean isSealed() {
        return memory.isSealed();
    }

    /** Returns the paths of messages from all senders to the owner, and from the owner to receivers on other nodes. */
    List<MailLane> lanes() {
        List<MailLane> lanes = new ArrayList<>();
        memory.incoming().open().stream()
                .mapToObj(slot -> laneEnd(memory.incoming(), slot))
                .flatMap(Optional::stream)
                .forEach(end -> lanes.add(new MailLane(end.peer(), memory.owner(), end.kind())));
        memory.outgoing().open().stream()
                .mapToObj(slot -> laneEnd(memory.outgoing(), slot))
                .flatMap(Optional::stream)
                .filter(end -> end.kind() != MailLane.Kind.MEMORY) // listed by the receiver's mailbox
                .forEach(end -> lanes.add(new MailLane(memory.owner(), end.peer(), end.kind())));
        return lanes;
    }

    private record LaneEnd(Address peer, MailLane.Kind kind) {}

    private Optional<LaneEnd> laneEnd(Slots slots, int slot) {
        try {
            Address peer = slots.address(slot);
            MailLane.Kind remoteKind = slots.isHeldByOwner(slot) ? MailLane.Kind.EXPRESS : MailLane.Kind.CARRIER;
            return Optional.of(new LaneEnd(peer, office.isHere(peer, uid) ? MailLane.Kind.MEMORY : remoteKind));
        } catch (MailboxException broken) {
            return Optional.empty();
        }
    }

    private void watchDepartures() {
        BitSet leaving = memory.outgoing().open();
        while (!closed) {
            int seen = memory.departures().count();
            leaving.or(memory.pendingOutgoing().getAndClear());
            leaving.stream().forEach(this::onDeparture);
            if (leaving.isEmpty()) {
                memory.departures().sleep(Futex.SHARED, seen, MAX_SLEEP_NANOS);
            }
            leaving.clear();
        }
        outgoing.values().forEach(OutgoingMail::close);
    }

    private void onDeparture(int slot) {
        OutgoingMail mail = outgoing.get(slot);
        if (mail != null) {
            mail.onDeparture();
        } else if (memory.outgoing().isOpen(slot)) {
            try {
                outgoing.put(
                        slot,
                        new OutgoingMail(office, memory, slot, memory.outgoing().address(slot), uid));
            } catch (MailboxException broken) {
                LOG.warn(
                        LogEvent.MAILBOX_ERROR,
                        "{} cannot send to an invalid address: {}",
                        memory.owner(),
                        broken.getMessage());
            }
        }
    }

    /**
     * Stops the transport of the owner's messages. When this method returns, the runtime no longer uses the mailbox for
     * sending.
     */
    @Override
    public void close() {
        closed = true;
        memory.departures().incrementAndWake(Futex.SHARED);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        mapped.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
