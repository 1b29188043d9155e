package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a handover stores in Slurm, and how it counts a job's time. */
class TicketTest {
    private static SlurmJob job(String state, String limit, long endSeconds, String comment) {
        return SlurmJob.of(Map.of(
                "State",
                state,
                "TimeLimit",
                limit,
                "StartTime",
                "1000",
                "EndTime",
                Long.toString(endSeconds),
                "admin_comment",
                comment,
                "Requeue",
                "1"));
    }

    @Property
    void ticketSurvivesAmongOtherWords(
            @ForAll Ticket.State state,
            @ForAll Set<Ticket.Flag> flags,
            @ForAll short nice,
            @ForAll boolean isRequeueable,
            @ForAll char left) {
        Ticket ticket = new Ticket("j-a2", state, 3, new Ticket.Terms(60, 5, nice, isRequeueable), flags, left, 7, 8);
        String comment = ticket.addTo("site=7 fulcrum:job=j-old,state=running fulcrum:away-cpu=1s,away-mem=2M");
        assertEquals(Optional.of(ticket), Ticket.in(comment));
        assertEquals("site=7 fulcrum:away-cpu=1s,away-mem=2M", Ticket.without(comment));
    }

    @Test
    void laterReleaseMayAddKeysAndStates() {
        Ticket ticket = Ticket.in("fulcrum:job=j-a,state=later,colour=blue,left=5,left=9,limit=x")
                .orElseThrow();
        assertEquals(
                List.of(Ticket.State.MOVING, 5L, 0L),
                List.of(ticket.state(), ticket.leftSeconds(), ticket.terms().limitMinutes()));
    }

    @Test
    void secondHandoverKeepsTheFirstLimit() {
        Ticket first =
                Ticket.issue(job("RUNNING", "1:00:00", 4600, ""), "j-a", Ticket.State.MOVING, Set.of(), 2_800_000);
        List<String> settled =
                TicketSettings.settled(job("RUNNING", "30:00", 4630, first.addTo("")), first, 4_600_000, 2_830_000);
        assertEquals(
                List.of("AdminComment=fulcrum:job=j-a,state=running,limit=60,set=30", "EndTime=now+1770"), settled);
        SlurmJob moved = job("RUNNING", "30:00", 4600, settled.getFirst().split("=", 2)[1]);
        Ticket second = Ticket.issue(moved, "j-a", Ticket.State.STORED, Set.of(Ticket.Flag.FIRST), 4_539_000);
        assertEquals(
                List.of("TimeLimit=2", "Priority=4294967293"),
                TicketSettings.queued(moved, second).subList(3, 5));
    }

    @ParameterizedTest
    @CsvSource({"2, 30:00, ''", "3, 30:00, TimeLimit=60", "3, 29:00, TimeLimit=60", "3, 5:00:00, TimeLimit=300"})
    void onlyARequeueThatSlurmHasCountedRenewsTheLimit(String restarts, String limit, String setting) {
        SlurmJob job = SlurmJob.of(Map.of("RestartCnt", restarts, "TimeLimit", limit));
        Ticket closed = Ticket.in("fulcrum:job=j-a,state=running,restarts=2,limit=60,set=30")
                .orElseThrow();
        assertEquals(
                setting.isEmpty() ? List.of() : List.of("AdminComment=", setting),
                TicketSettings.restarted(job, closed));
    }

    @ParameterizedTest
    @CsvSource({"30:00, 1790", "31:00, 1850", "5:00:00, 17990", "20:00, 1190", "UNLIMITED, 0"})
    void storedJobGetsTheLimitThatAPersonHasSet(String limit, long leftSeconds) {
        SlurmJob running = job("RUNNING", "1:00:00", 4600, "");
        String held = TicketSettings.waiting(
                        running, Ticket.issue(running, "j-a", Ticket.State.HELD, Set.of(), 2_810_000))
                .getFirst();
        SlurmJob changed = job("PENDING", limit, 0, held);
        SlurmJob started = job(
                "RUNNING",
                limit,
                0,
                TicketSettings.queued(changed, Ticket.of(changed).orElseThrow()).getFirst());
        for (SlurmJob job : List.of(changed, started)) {
            assertEquals(
                    leftSeconds, Ticket.of(job).orElseThrow().following(job).leftSeconds());
        }
    }

    @Test
    void neitherALowerLimitNorASecondJobRenewsTheTotalTime() {
        SlurmJob job = job("RUNNING", "5:00", 1300, "fulcrum:job=j-a,state=running,limit=60,set=10,granted=3600");
        Ticket ticket = Ticket.issue(job, "j-b", Ticket.State.STORED, Set.of(), 1_280_000);
        assertEquals(115 * 60, 60 * ticket.terms().limitMinutes() + ticket.grantedSeconds());
    }

    @Test
    void minimumTimeFollowsTheRemainingTime() {
        assertEquals(
                List.of("TimeLimit=3", "TimeMin=3"),
                TicketSettings.limit(SlurmJob.of(Map.of("MinTime", "30:00")), 121));
        assertEquals(List.of(), TicketSettings.limit(job("PENDING", "UNLIMITED", 0, ""), 0));
    }

    @Test
    void preemptedJobGetsBackWhatTheGraceTimeHasCut() {
        SlurmJob job = SlurmJob.of(
                Map.of("TimeLimit", "10:00", "StartTime", "1000", "EndTime", "1130", "PreemptTime", "1100"));
        Ticket resumed = Ticket.issue(job, "j-a", Ticket.State.STORED, Set.of(), 1_110_000)
                .resumed();
        assertEquals(List.of(490L, 0L), List.of(resumed.leftSeconds(), resumed.grantedSeconds()));
    }

    @Property
    void roundsAddUpToTheTotalTime(
            @ForAll @IntRange(min = 1, max = 90) int limitMinutes,
            @ForAll @IntRange(min = 1, max = 900) int totalMinutes) {
        TotalTime total = TotalTime.of(Integer.toString(totalMinutes), Duration.ofDays(1), true);
        long margin = TotalTime.marginSeconds(limitMinutes, 0);
        Ticket ticket = new Ticket(
                "j-a",
                Ticket.State.STORED,
                0,
                new Ticket.Terms(limitMinutes, 0, 0, true),
                Set.of(Ticket.Flag.ROUND),
                60L * limitMinutes,
                0,
                0);
        long computed = 0;
        while (total.moreSeconds(ticket.withTime(margin, 0)) > 0) {
            computed += ticket.leftSeconds() - margin;
            ticket = ticket.withTime(margin, total.moreSeconds(ticket.withTime(margin, 0)))
                    .resumed();
            assertTrue(ticket.leftSeconds() <= 60L * limitMinutes);
        }
        assertEquals(60L * Math.max(limitMinutes, totalMinutes), computed + ticket.leftSeconds());
    }

    @ParameterizedTest
    @CsvSource({
        "7-00:00, 99, true, 99, is cut",
        "90, 99, true, 90, none",
        "soon, 99, true, 0, must be a time",
        "90, 0, true, 0, slurm.total.time",
        "90, 99, false, 0, checkpoint.directory"
    })
    void userLearnsWhyTheTotalTimeDoesNotApply(
            String text, long maxMinutes, boolean canStore, long minutes, String warning) {
        TotalTime total = TotalTime.of(text, Duration.ofMinutes(maxMinutes), canStore);
        assertEquals(minutes, total.time().toMinutes());
        assertTrue(total.warning().orElse("none").contains(warning), total::toString);
    }

    @Test
    void jobWithSeveralNodesKeepsItsShares() {
        SlurmJob job =
                SlurmJob.of(Map.of("State", "RUNNING", "NodeList", "n[1,3-4]", "NumNodes", "3", "NumCPUs", "12"));
        Ticket ticket = Ticket.in(Ticket.issue(job, "j-a", Ticket.State.STORED, Set.of(), 0)
                        .addTo(""))
                .orElseThrow();

        assertTrue(TicketSettings.queued(job, ticket).containsAll(List.of("NumNodes=3-3", "MinCPUsNode=4")));
        assertEquals(
                List.of(true, true, false),
                Stream.of("n3.site", "n4,n1", "n1,n2").map(job::isOn).toList());
    }
}
