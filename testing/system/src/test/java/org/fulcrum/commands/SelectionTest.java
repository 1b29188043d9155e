package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests commands for several programs and nodes, with filters and chosen columns. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.cli")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelectionTest {
    private static final String AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups ";

    private final Lab lab;

    SelectionTest(Lab lab) {
        this.lab = lab;
    }

    private Lab.CommandResult run(String command) {
        return lab.fulcrum("n1", command.split(" ", -1));
    }

    private List<String> rows(String command) {
        return run(command)
                .requireSuccess()
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .toList();
    }

    private void awaitRows(String command, String... expected) {
        Waits.until(
                command + " prints " + List.of(expected),
                Duration.ofSeconds(30),
                () -> rows(command).equals(List.of(expected)));
    }

    @Test
    void programsAreListedMovedAndEndedByUserAndName() {
        Process shell = lab.startCommand(
                "n1",
                "bash",
                "-c",
                "cd /; exec </dev/null >/dev/null 2>&1; fulcrum run --no-auto --name nightly -- sleep 900 & "
                        + "for s in 901 902; do " + AS_NOBODY + "fulcrum run --no-auto -- sleep $s & done; wait");
        try {
            awaitRows(
                    "ps --name sl* -o user,command --sort -command --no-headers",
                    "nobody sleep 902",
                    "nobody sleep 901",
                    "root sleep 900");
            assertEquals(List.of("USER COMMAND", "root sleep 900"), rows("ps --name night* -o user,cmd"));
            assertEquals(
                    "nobody\nnobody\nroot\n",
                    lab.exec("n1", "bash", "-c", AS_NOBODY + "fulcrum -o user= ps --name sleep")
                            .requireSuccess());
            assertEquals(List.of("nightly", "-", "-"), rows("jobs --state running --name sleep -o name="));

            assertEquals(
                    2,
                    lab.json("n1", "migrate", "--user", "nobody", "N2")
                            .getAsJsonArray()
                            .size());
            awaitRows("ps --node n[2-3] --state away -o user=", "nobody", "nobody");
            assertTrue(rows("migrate -u nobody n2").stream().allMatch(line -> line.endsWith("is already there")));
            String own = rows("ps --me --name sleep -o process=").getFirst();
            assertEquals(
                    3,
                    run("class " + own.toUpperCase(Locale.ROOT) + ",99999 Overdue --auto NO")
                            .status());
            awaitRows("ps " + own + " -o class=", "overdue");
            assertEquals(1, run("kill --user anm").status());
            assertEquals(1, run("kill --user , --name sleep").status());
            assertEquals(2, run("kill -9").status());
            assertEquals(2, run("migrate " + own + " n2 n3").status());
            assertEquals(124, run("wait --user nobody --timeout 200ms").status());

            lab.exec("n1", "bash", "-c", AS_NOBODY + "fulcrum kill -usr1 --name sleep")
                    .requireSuccess();
            awaitRows("ps --name sleep -o user=", "root");
            Waits.until(
                    "the moves are events",
                    Duration.ofSeconds(30),
                    () -> rows("events --user nobody --kind Move --node N2 --since 10m")
                                    .size()
                            >= 3);
            assertTrue(run("events --audit --user nobody --kind kill --since today --csv")
                    .requireSuccess()
                    .matches("time,caller,.*\r\n(.*,kill,.*\r\n)+"));
        } finally {
            run("kill -9 --name sleep");
            Lab.awaitResult(shell, Duration.ofSeconds(30));
        }
    }

    @Test
    void verbsFindAJobByItsName() {
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "cd /; setsid -f fulcrum run --no-auto -J typed -- sleep 903 </dev/null >/dev/null 2>&1")
                .requireSuccess();
        try {
            awaitRows("ps --name typed -o command=", "sleep 903");
            for (String command : List.of("migrate typed n3", "hibernate typed", "kill typed", "drain all")) {
                run(command + " --dry-run").requireSuccess();
            }
            assertEquals(List.of("running n1"), rows("jobs typed -o state,home --no-headers"));
            assertEquals(2, run("kill typed mistyped").status());
            assertEquals(2, run("kill all").status());
            run("class typed overdue").requireSuccess();
            awaitRows("ps typed -o class=", "overdue");

            run("migrate typed N2").requireSuccess();
            assertEquals(List.of("n2"), rows("jobs typed -o home="));
            run("hibernate --job typed").requireSuccess();
            assertEquals(List.of("typed"), rows("jobs typed --state hibernated -o name="));
            run("resume typed --node N3").requireSuccess();
            assertEquals(List.of("n3"), rows("jobs typed -o home="));
        } finally {
            run("kill -9 typed");
        }
        assertEquals(137, run("wait typed --timeout 1:00").status());
    }

    @Test
    void nodesAreNamedByListsAndAddresses() {
        String address = rows("nodes n3 -o address=").getFirst().replaceFirst(":.*", "");
        try {
            assertEquals(
                    2,
                    rows("drain N2.example.org," + address + " --wait --timeout 5m")
                            .size());
            awaitRows("nodes --state drained --sort -name -o name=", "n3", "n2");
            assertTrue(rows("status").contains("nodes 2 drained, 1 open"));
            assertEquals(List.of("n1", "n2", "n3"), rows("nodes ALL --sort name -o name="));
            assertEquals(run("reboot --status").text(), run("reboot status").text());
            assertEquals(3, run("cordon n[3-4]").status());
            assertTrue(run("nodes -o nmae").errors().contains("unknown column"));
            assertEquals(
                    2,
                    rows("top -b -n 2 -d 0.1").stream()
                            .filter(line -> line.startsWith("fulcrum top on"))
                            .count());
        } finally {
            run("undrain all").requireSuccess();
        }
    }
}
