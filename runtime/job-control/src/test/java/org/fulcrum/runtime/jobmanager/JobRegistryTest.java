package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.jobmanager.survey.JobSurvey;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.AwayUsage;
import org.fulcrum.runtime.work.SystemWork;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the members and the stored states of jobs, with real processes. */
class JobRegistryTest {
    private final ScriptedJobMoves moves = new ScriptedJobMoves();
    private final List<Job> lost = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> userName = new AtomicReference<>("ann");
    private final Shell shell = new Shell();
    private final Path directory;
    private JobRegistry registry;

    JobRegistryTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        registry = new JobRegistry(
                directory,
                moves,
                "first boot",
                _ -> userName.get(),
                lost::add,
                new JobController(SystemWork.INSTANCE, SystemWork.INSTANCE));
        registry.start();
    }

    @AfterEach
    void close() {
        registry.close();
        shell.close();
    }

    private void restart(String boot) {
        registry.close();
        registry = new JobRegistry(
                directory,
                moves,
                boot,
                _ -> userName.get(),
                lost::add,
                new JobController(SystemWork.INSTANCE, SystemWork.INSTANCE));
        registry.start();
    }

    private Job job(int pid) throws OperatorException {
        return registry.findOrCreate(pid, "name", "sh secret");
    }

    private List<JobRow> rows(Job job, Caller reader, boolean isViewer) {
        return new JobListing(
                        "n1",
                        new JobController(SystemWork.INSTANCE, SystemWork.INSTANCE),
                        registry,
                        moves,
                        List::of,
                        _ -> AwayUsage.NONE,
                        _ -> Optional.empty(),
                        _ -> new ProtectionState(Optional.empty(), ""))
                .rows(job.id(), new Visibility(reader, isViewer));
    }

    private JobRow row(Job job) {
        return rows(job, Caller.runtimeOf("n1"), true).getFirst();
    }

    private int orphan(String id) throws IOException {
        int pid = shell.start("echo $(FULCRUM_JOB=" + id + " sleep 60 >/dev/null & echo $!)");
        Await.until(
                "the orphan runs its program",
                () -> id.equals(ProcFs.environment(pid).get("FULCRUM_JOB")));
        return pid;
    }

    @Test
    void membersAreDescendantsAndMarkedOrphans() throws Exception {
        int stranger = orphan("j-other");
        Job job = job(shell.pid());
        int child = shell.start("sleep 60 & echo $!");
        int orphan = orphan(job.id());

        assertEquals(Set.of(shell.pid(), child, orphan), registry.members(job));
        assertEquals(job, job(child));
        assertEquals(job, job(orphan));
        assertEquals(Optional.empty(), registry.jobOf(stranger));
    }

    @Test
    void jobGetsTheNameOfItsUserAfterALateLookup() throws Exception {
        userName.set("uid:" + ProcFs.realId(shell.pid(), "Uid").orElseThrow());
        Job job = job(shell.pid());

        userName.set("ann");
        Await.until("the job has the name", () -> row(job).user().equals("ann"));

        assertEquals(List.of(job.withUser("ann")), registry.running());
    }

    @Test
    void orphanWithoutVariableStaysMemberAfterRestart() throws Exception {
        Job job = job(shell.pid());
        int orphan = shell.start("(sleep 60 & echo $!; wait) & wait");
        int parent = ProcFs.parent(orphan).orElseThrow();
        registry.storeOrphans();
        ProcessHandle.of(parent).orElseThrow().destroyForcibly();
        Await.until("the parent is gone", () -> ProcFs.state(parent).isEmpty());
        registry.storeOrphans();
        restart("first boot");

        assertEquals(Set.of(shell.pid(), orphan), registry.members(job));
    }

    @Test
    void statusOfZombieSurvivesReboot() throws Exception {
        int child = shell.start("sleep 60 & echo $!; exec sleep 60");
        Await.until(
                "the parent reaps no more",
                () -> ProcFs.status(shell.pid(), "Name").equals(Optional.of("sleep")));
        Job job = job(child);
        ProcessHandle.of(child).orElseThrow().destroyForcibly();
        Await.until("the job ends", () -> registry.running().isEmpty());
        restart("second boot");

        assertEquals(137, row(job).status());
        assertEquals(Set.of(shell.pid(), child), registry.members(job(shell.pid())));
    }

    @Test
    void runningJobIsLostAfterRebootEvenIfItsPidExists() throws Exception {
        Job job = job(shell.pid());
        restart("second boot");

        assertEquals("lost", row(job).state());
        assertEquals(List.of(job), lost);
    }

    @Test
    void jobOfParentTakesInJobOfChild() throws Exception {
        Job inner = job(shell.start("sleep 60 & echo $!"));
        Job outer = job(shell.pid());

        assertEquals(List.of(outer), registry.running());
        assertEquals("merged", row(inner).state());
    }

    @Test
    void returnedJobHasStatusOfKeeperDespiteRepeatedDeparture() throws Exception {
        Job first = job(shell.pid());
        registry.left(first, "n2");
        JobRow departed = row(first);
        moves.statusById.put(first.id(), 5 << 8);
        registry.arrived(
                new Job(first.id(), "", "sh", 0, "root", 0, 3, Integer.MAX_VALUE, 1, Integer.MAX_VALUE - 1, ""));
        registry.left(first, "n2");

        assertEquals("n2", departed.home());
        assertEquals(5, row(first).status());
        assertEquals(List.of(row(first)), new JobSurvey(List.of(departed, row(first)), Set.of(), List.of()).jobs());
    }

    @Test
    void otherUsersSeeNoArguments() throws Exception {
        Job job = job(shell.pid());
        Caller other = new Caller("bob", Role.OWNER, "n1", job.uid() + 1);

        assertEquals("sh secret", row(job).command());
        assertEquals("sh", rows(job, other, true).getFirst().command());
        assertEquals(List.of(), rows(job, other, false));
    }

    @Test
    void tableDropsOldestEndedJobsAndDamagedLines() throws IOException {
        Path place = directory.resolve("other");
        JobTable table = new JobTable(place);
        for (int i = 0; i <= JobTable.MAX_CLOSED + 1; i++) {
            JobEntry entry = JobEntry.running(new Job("j-" + i, "", "sh", 0, "root", 0, 1, 2, 3, 0, ""), "", Map.of());
            table.put(i == 0 ? entry : entry.closed(JobEntry.Stage.ENDED, "", OptionalInt.of(0)));
        }
        Files.writeString(place.resolve("job-list"), "{\"job\":{\"id", StandardOpenOption.APPEND);
        JobTable read = new JobTable(place);

        assertEquals(table.all(), read.all());
        assertEquals(
                List.of(true, false, true),
                Stream.of("j-0", "j-1", "j-2")
                        .map(id -> read.get(id).isPresent())
                        .toList());
    }

    @Test
    void commandOmitsOptionsOfLauncher() {
        assertEquals("xz -9", JobStarts.program("fulcrum-run\0--name\0a\0--best\0xz\0-9\0"));
        assertEquals("-x --", JobStarts.program("fulcrum-run\0--home=here\0--\0-x\0--\0"));
    }
}
