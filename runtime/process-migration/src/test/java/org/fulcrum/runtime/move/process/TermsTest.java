package org.fulcrum.runtime.move.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the terms of processes are saved, and that child processes inherit them. */
class TermsTest {
    private static final ProcessTerms OVERDUE = new ProcessTerms(ProcessTerms.Kind.OVERDUE, true);
    private static final int OWNER = 1000;

    @TempDir
    private Path directory;

    private final Set<ProcessKey> offspring = ConcurrentHashMap.newKeySet();
    private Optional<Process> program = Optional.empty();

    @AfterEach
    void killProgram() {
        program.ifPresent(p -> {
            p.descendants().forEach(ProcessHandle::destroyForcibly);
            p.destroyForcibly();
        });
    }

    private Journal journal() throws IOException {
        return new Journal(directory);
    }

    private int start(String script) throws IOException {
        Process started = new ProcessBuilder("sh", "-c", script).start();
        program = Optional.of(started);
        return (int) started.pid();
    }

    private ManagedProcesses processes(Journal journal) throws IOException {
        return new ManagedProcesses("n1", journal, new Mailboxes(directory, "n1", "a"), () -> {}, offspring::add);
    }

    private static ProcessTerms termsOf(ManagedProcesses in, int pid) throws OperatorException {
        return in.get(pid).terms();
    }

    @Test
    void termsAreSavedUntilProcessIsForgotten() throws Exception {
        journal().terms(7, new ProcessTerms(ProcessTerms.Kind.URGENT, false));
        journal().terms(8, OVERDUE);
        journal().terms(10, new ProcessTerms(ProcessTerms.Kind.NORMAL, true, true));
        assertEquals(
                new ProcessTerms(ProcessTerms.Kind.NORMAL, true, true),
                journal().terms(10),
                "permission to move to other sites");
        journal().forget(10);
        assertEquals(
                new ProcessTerms(ProcessTerms.Kind.URGENT, false), journal().terms(7));
        assertEquals(OVERDUE, journal().terms(8));
        assertEquals(ProcessTerms.DEFAULT, journal().terms(9));
        assertEquals(List.of(), journal().read(), "files with terms are not entries of the journal");
        journal().forget(7);
        journal().terms(8, ProcessTerms.DEFAULT);
        assertEquals(ProcessTerms.DEFAULT, journal().terms(7));
        try (var files = Files.list(directory.resolve("journal"))) {
            assertEquals(List.of(), files.toList());
        }
    }

    /** The owner may have forbidden automatic moves. */
    @Test
    void processWithUnreadableTermsIsNotMovedAutomatically() throws IOException {
        Path termsFile = directory.resolve("journal/7.terms");
        for (String damaged :
                List.of("", "overdue", "lazy on on", "overdue on", "overdue on on on", "normal maybe off")) {
            journal();
            Files.writeString(termsFile, damaged);
            assertEquals(
                    new ProcessTerms(ProcessTerms.Kind.NORMAL, false), journal().terms(7), damaged);
        }
    }

    @Test
    void nextRuntimeTakesOverTerms() throws Exception {
        int pid = start("sleep 60");
        try (ManagedProcesses before = processes(journal())) {
            before.register(pid, 0, ProcessTerms.Change.NOT_AUTOMATIC);
            before.changeTerms(
                    pid, 0, new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.OVERDUE), Optional.empty()));
        }
        try (ManagedProcesses after = processes(journal())) {
            journal().read().forEach(after::takeOver);
            assertEquals(new ProcessTerms(ProcessTerms.Kind.OVERDUE, false), termsOf(after, pid));
        }
    }

    @Test
    void childInheritsTermsAndIsReported() throws Exception {
        int pid = start("read line; sleep 60 & wait");
        try (ManagedProcesses processes = processes(journal())) {
            processes.register(pid, 0, OVERDUE.asChange());
            program.orElseThrow().outputWriter().close(); // ends the read, so that the program starts its child
            Await.until("the child process is reported", () -> !offspring.isEmpty());
            int child = offspring.iterator().next().pid();
            assertFalse(child == pid);
            assertEquals(OVERDUE, termsOf(processes, child));
        }
    }

    /** For example, a managed program starts a launcher, which registers itself. */
    @Test
    void childThatRegistersItselfInheritsTerms() throws Exception {
        int pid = start("sleep 60 & wait");
        ProcessHandle shell = ProcessHandle.of(pid).orElseThrow();
        Await.until(
                "the shell has a child process",
                () -> shell.children().findAny().isPresent());
        int child = (int) shell.children().findAny().orElseThrow().pid();
        try (ManagedProcesses processes = processes(journal())) {
            processes.register(pid, 0, OVERDUE.asChange());
            processes.register(child, 0, ProcessTerms.Change.NOT_AUTOMATIC);
            assertEquals(new ProcessTerms(ProcessTerms.Kind.OVERDUE, false), termsOf(processes, child));
            processes.register(child, 0, ProcessTerms.Change.NONE);
            assertFalse(termsOf(processes, child).automatic(), "another registration keeps the terms");
        }
    }

    @Test
    void onlyRootMayMakeProcessUrgent() throws Exception {
        int pid = start("sleep 60");
        ProcessTerms.Change urgent = new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.URGENT), Optional.empty());
        try (ManagedProcesses processes = processes(journal())) {
            processes.register(pid, 0, ProcessTerms.Change.NONE);
            OperatorException refused =
                    assertThrows(OperatorException.class, () -> processes.changeTerms(pid, OWNER, urgent));
            assertEquals("not-root", refused.code());
            assertTrue(String.valueOf(refused.getMessage()).contains("only root may make a process urgent"));
            assertEquals(ProcessTerms.DEFAULT, termsOf(processes, pid));
            assertEquals(
                    ProcessTerms.Kind.URGENT,
                    processes.changeTerms(pid, 0, urgent).kind());
        }
    }
}
