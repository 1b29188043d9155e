package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.fulcrum.runtime.core.residency.ResidencyMachine.HostMessage;
import org.fulcrum.runtime.core.residency.ResidencyMachine.OrderRefusedException;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.junit.jupiter.api.Test;

/** Tests how the home node tracks where a process is. */
class ResidencyMachineTest {
    private final ResidencyMachine machine = new ResidencyMachine("n1");

    @Test
    void processMovesToTwoHostsAndBackHome() throws OrderRefusedException {
        machine.beginMove("n2");
        assertEquals(State.DEPARTING, machine.state());
        assertEquals("n1", machine.node());
        assertEquals(2, machine.commit());
        assertThrows(OrderRefusedException.class, () -> machine.beginMove("n3"), "the first move has not ended");
        machine.endMove();
        assertEquals(State.AWAY, machine.state());
        machine.beginMove("n3");
        assertEquals(State.MOVING_ON, machine.state());
        machine.commit();
        machine.endMove();
        assertEquals("n3", machine.node());
        machine.beginMove("n1");
        assertEquals(State.RETURNING, machine.state());
        assertEquals(4, machine.commit());
        machine.endMove();
        assertEquals(State.AT_HOME, machine.state());
    }

    @Test
    void secondMoveIsRefusedDuringMove() throws OrderRefusedException {
        machine.beginMove("n2");
        OrderRefusedException refusal = assertThrows(OrderRefusedException.class, () -> machine.beginMove("n3"));
        assertEquals("it is moving to n2 already", refusal.getMessage());
    }

    @Test
    void moveToCurrentNodeIsRefused() {
        assertThrows(ResidencyMachine.AlreadyThereException.class, () -> machine.beginMove("n1"));
    }

    @Test
    void cancelledMoveChangesNothing() throws OrderRefusedException {
        machine.beginMove("n2");
        machine.endMove();
        assertEquals(State.AT_HOME, machine.state());
        assertEquals(1, machine.epoch());
    }

    @Test
    void lostProcessStaysLost() throws OrderRefusedException {
        machine.beginMove("n2");
        machine.commit();
        machine.endMove();
        machine.markLost();
        machine.markEnded();
        assertEquals(State.LOST, machine.state());
        assertThrows(OrderRefusedException.class, () -> machine.beginMove("n1"));
    }

    private ResidencyMachine moveAway() throws OrderRefusedException {
        machine.beginMove("n2");
        machine.commit();
        machine.endMove();
        return machine;
    }

    @Test
    void messagesDuringMoveAreStoredUntilMoveEnds() throws OrderRefusedException {
        ResidencyMachine m = moveAway();
        assertTrue(m.receive(HostMessage.NEEDS_HOME), "no move is in progress");
        m.beginMove("n3");
        assertFalse(m.receive(HostMessage.STREAM_BROKEN));
        assertEquals(Set.of(HostMessage.NEEDS_HOME, HostMessage.STREAM_BROKEN), m.endMove());
        m.beginMove("n1");
        assertEquals(Set.of(), m.endMove(), "a move home removes the request to move home");
    }

    @Test
    void commitDeletesMessagesFromFormerHost() throws OrderRefusedException {
        ResidencyMachine m = moveAway();
        m.beginMove("n3");
        m.receive(HostMessage.STREAM_BROKEN);
        m.commit();
        assertEquals(Set.of(), m.endMove());
        assertEquals(State.AWAY, m.state());
    }

    @Test
    void takenOverProcessCountsAsMovingUntilHostAnswers() {
        ResidencyMachine m = new ResidencyMachine("n1", "n2", 7);
        assertThrows(OrderRefusedException.class, () -> m.beginMove("n1"));
        assertFalse(m.receive(HostMessage.NEEDS_HOME));
        assertEquals(Set.of(HostMessage.NEEDS_HOME), m.endMove());
        assertEquals(State.AWAY, m.state());
        assertEquals(7, m.epoch());
    }

    @Property
    void epochRisesOnlyWithEachCommit(@ForAll long seed) {
        Random random = new Random(seed);
        ResidencyMachine m = new ResidencyMachine("n1");
        long commits = 0;
        for (int i = 0; i < 40; i++) {
            long before = m.epoch();
            String node = m.node();
            try {
                m.beginMove("n" + (1 + random.nextInt(3)));
                if (random.nextBoolean()) {
                    m.commit();
                    commits++;
                    assertEquals(before + 1, m.epoch());
                } else {
                    assertEquals(node, m.node());
                }
                m.endMove();
            } catch (OrderRefusedException refused) {
                assertEquals(before, m.epoch());
            }
            assertTrue(m.state() == (m.node().equals("n1") ? State.AT_HOME : State.AWAY));
        }
        assertEquals(1 + commits, m.epoch());
    }

    @Test
    void breakOfAReplacedStreamIsNotReportedAfterTheMove() throws OrderRefusedException {
        machine.beginMove("n2");
        machine.commit();
        assertFalse(machine.receive(HostMessage.STREAM_BROKEN));
        assertFalse(machine.receive(HostMessage.NEEDS_HOME));
        machine.forgetStream();
        assertEquals(Set.of(HostMessage.NEEDS_HOME), machine.endMove());
    }
}
