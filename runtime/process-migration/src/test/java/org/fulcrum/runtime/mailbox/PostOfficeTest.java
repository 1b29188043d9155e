package org.fulcrum.runtime.mailbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.Fault;
import org.fulcrum.postal.ring.Kind;
import org.fulcrum.postal.ring.RingConsumer;
import org.fulcrum.postal.ring.RingProducer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.security.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends messages between two nodes on one machine, with real streams between them and mailboxes in files. */
@Timeout(60)
class PostOfficeTest {
    private static final Address SENDER = new Address("a", 10, 1);
    private static final ProcessId LIVING =
            ProcessId.of((int) ProcessHandle.current().pid());
    private static final Address RECEIVER = new Address("b", LIVING.pid(), LIVING.startTicks());
    private static final int USER = MailNodes.USER;

    private final MailNodes nodes;

    PostOfficeTest(@TempDir Path directory) throws IOException {
        nodes = new MailNodes(directory, "a", "b");
    }

    private MailNodes.Node node(String name) {
        return nodes.node(name);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Commits a message to the sender's outgoing ring, as its library does. */
    private void send(Path sender, int number) throws Exception {
        send(sender, RECEIVER, number);
    }

    private void send(Path sender, Address receiver, int number) throws Exception {
        MailFixture.with(sender, mailbox -> {
            int slot = mailbox.claimOutgoing(receiver, mailbox.ringBytes());
            RingProducer ring = new RingProducer(mailbox.outgoing().ring(slot));
            MemorySegment payload = ring.reserve(8, Kind.WHOLE, number).orElseThrow();
            payload.set(ValueLayout.JAVA_LONG_UNALIGNED, 0, number);
            assertTrue(ring.commit());
            mailbox.notifyDeparture(slot, Futex.SHARED);
        });
    }

    /** Waits for the next message from the sender. Returns its number. */
    private long receive(Path receiver) throws Exception {
        return MailFixture.read(receiver, mailbox -> {
            while (mailbox.incoming().find(SENDER).isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            int slot = mailbox.incoming().find(SENDER).getAsInt();
            RingConsumer ring = new RingConsumer(mailbox.incoming().ring(slot));
            while (!ring.findFirst()) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            long number = ring.payload().get(ValueLayout.JAVA_LONG_UNALIGNED, 0);
            ring.consume();
            return number;
        });
    }

    @Test
    void sameUserIdOfAnotherSiteFindsNoMailbox() throws Exception {
        MailNodes.Node node = node("b");
        MailFixture.createFile(node.file(RECEIVER), RECEIVER);
        Identity asker = Identity.node("a", "a");
        HostUser guest = node.mailboxes.users().forMail(new SiteUser("partner", USER, USER));
        assertEquals(
                MailboxLocation.Code.HERE,
                node.ask("b", new MailboxQuery(SENDER, RECEIVER, "a", USER, asker))
                        .code());
        assertEquals(
                MailboxLocation.Code.UNKNOWN,
                node.ask("b", new MailboxQuery(SENDER, RECEIVER, "partner", USER, asker))
                        .code());
        MailPaths paths = node.mailboxes.mailPaths(() -> new ProcessKey("p1", 10), USER, guest);
        assertEquals(
                -Errno.ENOENT,
                paths.file(node.file(RECEIVER).toString()).orElseThrow().open(0));
    }

    @Test
    void senderGetsNoTicketWhileReceiverIsFrozen() throws Exception {
        MailNodes.Node node = node("b");
        MailFixture.createFile(node.file(RECEIVER), RECEIVER);
        ProcessKey key = new ProcessKey("b", RECEIVER.pid());
        MailboxQuery query = new MailboxQuery(SENDER, RECEIVER, "a", USER, Identity.node("a", "a"));

        node.mailboxes.seal(key, USER);
        assertEquals(MailboxLocation.elsewhere("b"), node.ask("b", query));

        node.mailboxes.unseal(key, USER);
        assertEquals(MailboxLocation.Code.HERE, node.ask("b", query).code());
    }

    @Test
    void messagesFollowReceiverToAnotherNode() throws Exception {
        Path sender = node("a").file(SENDER);
        Path receiver = node("b").file(RECEIVER);
        MailFixture.createFile(sender, SENDER);
        send(sender, 1); // the receiver does not exist yet
        MailFixture.createFile(receiver, RECEIVER);
        send(sender, 2);
        assertEquals(1, receive(receiver));
        assertEquals(2, receive(receiver));
        ProcessKey key = new ProcessKey("b", RECEIVER.pid());
        node("b").mailboxes.seal(key, USER);
        send(sender, 3); // the receiver is moving
        MailNodes.Node third = nodes.add("c");
        Path movedReceiver = third.file(RECEIVER);
        MailFixture.copy(receiver, movedReceiver.resolveSibling("+" + RECEIVER.fileName()));
        node("b").mailboxes.hideMailbox(key, USER);
        nodes.setHost(RECEIVER, "c");
        third.mailboxes.showMailbox(key, USER);
        assertEquals(3, receive(movedReceiver));
        send(sender, 4);
        assertEquals(4, receive(movedReceiver));
    }

    @Test
    void senderLearnsThatReceiverHasEnded() throws Exception {
        Path sender = node("a").file(SENDER);
        MailFixture.createFile(sender, SENDER);
        send(sender, new Address("b", 20, 2), 1);
        MailFixture.with(sender, mailbox -> {
            while (mailbox.outgoing().fault(0) == Fault.NONE) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            assertEquals(Fault.ENDED, mailbox.outgoing().fault(0));
        });
    }

    @Test
    void restartedRuntimeDeliversWaitingMessages() throws Exception {
        Path sender = node("a").file(SENDER);
        MailFixture.createFile(sender, SENDER);
        Path receiver = node("b").file(RECEIVER);
        MailFixture.createFile(receiver, RECEIVER);
        send(sender, 1);
        assertEquals(1, receive(receiver));
        node("a").stop();
        send(sender, 2);
        node("a").start();
        assertEquals(2, receive(receiver));
    }

    /** The address names a process that b does not have, as after a reboot. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesReachAMovedJobThatItsFirstHomeHasForgotten(boolean isHomeOff) throws Exception {
        Address moved = new Address("b", 20, 2);
        MailNodes.Node newHome = nodes.add("c");
        JobMailboxes job = new JobMailboxes(newHome.mailboxes, new JobUser(USER, USER, List.of()));
        Path hidden = job.create(newHome.file(moved).toString(), LIVING);
        Files.delete(hidden);
        MailFixture.createFile(hidden, moved);
        if (isHomeOff) {
            nodes.switchOff("b");
        }
        Path sender = node("a").file(SENDER);
        MailFixture.createFile(sender, SENDER);
        send(sender, moved, 1);
        assertEquals(
                MailboxLocation.elsewhere("c"),
                newHome.ask("c", new MailboxQuery(SENDER, moved, "a", USER, Identity.node("a", "a"))));
        job.show(List.of(LIVING));
        assertEquals(1, receive(newHome.file(moved)));
    }

    @Test
    void laterProcessWithThePidOfAnAddressLeavesTheMailboxOfAMovedJobAlone() throws Exception {
        Address moved = new Address("b", 20, 2);
        JobMailboxes job = new JobMailboxes(node("b").mailboxes, new JobUser(USER, USER, List.of()));
        Path unusedHidden = job.create(node("b").file(moved).toString(), LIVING);
        job.show(List.of(LIVING));
        node("b").mailboxes.removeEnded(new ProcessId(20, 7), USER);
        assertTrue(Files.exists(node("b").file(moved)));
        job.forward(List.of(LIVING), "a");
        assertFalse(Files.exists(node("b").file(moved)));
    }

    @Test
    void copyThatNeverRanIsNoEndedOwnerForTheNextRuntime(@TempDir Path run) throws Exception {
        Address moved = new Address("b", 20, 2);
        Mailboxes first = new Mailboxes(run, "c", "a");
        Process copy = new ProcessBuilder("cat").start();
        Path hidden = new JobMailboxes(first, new JobUser(USER, USER, List.of()))
                .create(first.file(moved, USER).toString(), ProcessId.of((int) copy.pid()));
        copy.destroyForcibly().waitFor();

        Mailboxes next = new Mailboxes(run, "c", "a");
        next.removeOfEndedOwners();

        assertFalse(Files.exists(hidden));
        assertEquals(
                MailboxLocation.Code.UNKNOWN,
                next.owners().locateWithoutOwner(moved).code());
    }

    /** The first home b has forgotten the job, as after a reboot. The runtime of the new home c has left the site. */
    @Test
    void ownerThatHasLeftWithItsJobDoesNotEndWhileItsNewHomeIsAbsent() throws Exception {
        Address moved = new Address("b", 20, 2);
        MailNodes.Node newHome = nodes.add("c");
        JobMailboxes job = new JobMailboxes(newHome.mailboxes, new JobUser(USER, USER, List.of()));
        Path unusedHidden = job.create(newHome.file(moved).toString(), LIVING);
        node("b").mailboxes.owners().depart(new ProcessId(moved.pid(), moved.start()), "c");
        MailboxSearch search = node("a").search(SENDER, moved);
        assertEquals(MailboxLocation.Code.UNKNOWN, search.find().code());

        nodes.switchOff("b");
        MailNodes.Node unusedRebooted = nodes.add("b");
        nodes.switchOff("c");

        assertEquals(MailboxLocation.Code.UNKNOWN, search.find().code());
    }

    /** The sender has never learned of the move, and the runtime of the new home c has left the site. */
    @Test
    void laterRuntimeOfTheFirstHomeDoesNotReportAMovedOwnerAsEnded() {
        Address moved = new Address("b", 20, 2);
        JobMailboxes job = new JobMailboxes(node("b").mailboxes, new JobUser(USER, USER, List.of()));

        job.restoreForwarding(job.addressesOf(List.of(new ProcessId(moved.pid(), moved.start()))), "c");

        assertEquals(
                MailboxLocation.Code.UNKNOWN,
                node("a").search(SENDER, moved).find().code());
    }
}
