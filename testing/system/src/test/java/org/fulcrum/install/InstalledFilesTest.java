package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import javax.imageio.ImageIO;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.runtime.api.Release;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Uses each part of the packages on clean Debian systems. */
@SecondTier
@Tag("lab")
@Tag("packaging.package")
@Tag("manual")
@Tag("packaging.jvm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InstalledFilesTest {
    /** With this option, a JVM fails if its startup cache is invalid. */
    private static final String REQUIRE_CACHE = "FULCRUM_JVM_OPTIONS=-XX:AOTMode=on ";

    private final Lab lab = Machine.startLab("installed-files", 3);
    private final Machine server = new Machine(lab, "n1");
    private final Machine laptop = new Machine(lab, "n2");
    private final Machine rpmServer = new Machine(lab, "n3");

    @BeforeAll
    void installServer() throws IOException {
        server.upload(Packages.deb("fulcrum-node"));
        server.upload(Packages.deb("fulcrum-dev"));
        server.installWithDownloads("./*.deb gcc libc6-dev pkgconf openmpi-bin netpipe-openmpi");
        server.run("fulcrum key new; fulcrum join n1; useradd -m alice");
    }

    @AfterAll
    void endLab() {
        lab.close();
    }

    @Test
    void versionIsThatOfThePackage() {
        String version = server.run("dpkg-query -W -f '${Version}' fulcrum-node");
        assertEquals(
                "fulcrum " + version + " (commit " + Release.current().commit() + ")", server.run("fulcrum --version"));
    }

    @Test
    void helpListsTheVerbsAndMissingConsoleNamesItsPackage() {
        assertContains("migrate", server.run("fulcrum"));
        assertEquals(2, server.attempt("fulcrum frobnicate").status());
        assertContains(
                "install the package fulcrum-console",
                server.attempt("fulcrum console").errors());
    }

    @Test
    void startupCachesAreValidAndContainTheParser() {
        server.run(REQUIRE_CACHE + "fulcrum node --help");
        assertContains(
                "shared objects file",
                server.run(
                        "FULCRUM_JVM_OPTIONS=-Xlog:class+load runuser -u alice fulcrum ps | grep 'picocli.CommandLine source'"));
    }

    @Test
    void invalidStartupCacheDoesNotDisturbTheOutput() {
        assertEquals(
                server.run("fulcrum --version"),
                server.run("FULCRUM_JVM_OPTIONS=-XX:AOTCache=/etc/passwd fulcrum --version 2>&1"));
    }

    /** Only the variables of {@code fulcrum-run} itself are added. */
    @Test
    void runPassesEnvironmentSignalsAndDescriptorsOn() {
        String caller = "env -i --ignore-signal=INT,CHLD --block-signal=USR1 odd.name=1 IFS=x 7</etc/passwd ";
        for (String program : List.of(
                "env | grep -vE '^(FULCRUM_|PMIX_|UV_USE_IO_URING=0$)'",
                "grep -E 'Sig(Blk|Ign)' /proc/self/status",
                "ls /proc/self/fd")) {
            assertEquals(server.run(caller + program), server.run(caller + "fulcrum run --native -- " + program));
        }
    }

    /** The installed Java has only some of the JDK's modules. */
    @Test
    void installedJavaServesMetricsIssuesCertificatesAndSimulates() {
        assertContains(
                "# TYPE fulcrum_",
                server.run("exec 3<>/dev/tcp/n1/7803; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3"));
        server.run("fulcrum key person alice --role operator; fulcrum simulate drain");
    }

    @Test
    void unitsPassTheChecksOfSystemd() {
        assertEquals("", server.run("systemd-analyze verify --man=no /usr/lib/systemd/system/fulcrum* 2>&1"));
    }

    @Test
    void manualPagesAreFormattedWithoutWarnings() {
        String format = "cd " + server.node().file("/usr/share/man/man1")
                + "; for page in fulcrum*; do zcat $page | groff -k -man -Tutf8 %s 2>&1; done";
        String text = Checkout.run("sh", "-ec", format.formatted("-P-cbou"));
        assertContains("fulcrum run -- xz -T2 big.tar", text);
        assertContains("fulcrum-key-new - ", text);
        assertEquals("", Checkout.run("sh", "-ec", format.formatted("-ww -z")));
    }

    @Test
    void helpReachesAllVerbsAndCommandsWorkUnderALimit() {
        assertContains("--allow-cpu-mismatch", server.run("fulcrum help migrate"));
        assertContains("usage: fulcrum-run", server.run("fulcrum help run"));
        assertContains("\"name\": \"n1\"", server.run("ulimit -v 600000; fulcrum --json nodes N1"));
    }

    @Test
    void bashCompletesVerbsAndOptions() {
        String complete = """
                set +e; . /usr/share/bash-completion/completions/fulcrum
                COMP_LINE='%s'; COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                _complete_fulcrum; echo "${COMPREPLY[@]}"
                """;
        assertEquals("migrate", server.run(complete.formatted("fulcrum mig")));
        assertEquals("--allow-cpu-mismatch", server.run(complete.formatted("fulcrum migrate --allo")));
    }

    @Test
    void programCompilesWithPkgConfigAndReachesItsNode() {
        assertEquals("n1", server.run("""
                cat >where.c <<TEXT
                #include <dicom.h>
                #include <fulcrum.h>
                #include <stdio.h>
                int main(void) { char node[256]; return fulcrum_where(node, sizeof node) || puts(node) < 0; }
                TEXT
                cc -Werror where.c $(pkg-config --cflags --libs fulcrum dicom) -o where
                fulcrum run -- ./where"""));
    }

    /** The installed settings allow only Fulcrum's own transport between the ranks. */
    @Test
    void mpirunFindsItsComponents() {
        assertContains(
                "Integrity check passed",
                server.run("runuser -l alice -c 'fulcrum mpirun -n 2 NPopenmpi -i -n 5 -u 64' 2>&1"));
        server.run(
                "cd /usr/lib/fulcrum/bin; ls openmpi5/mca_btl_dicom.so openmpi5/mca_osc_fulcrum.so openmpi5/mca_sharedfp_fulcrum.so mpich-finalize.so");
    }

    @Test
    void consoleShowsTheClusterWithoutTheNodePackageAndInstallsBesideIt() throws IOException {
        laptop.upload(Packages.deb("fulcrum-console"));
        laptop.installWithDownloads("./*.deb");
        laptop.upload(server.node().file("/etc/fulcrum/cluster.key"));
        // The display has only an abstract socket, which belongs to the laptop's network.
        Process display = new ProcessBuilder(
                        "nsenter",
                        "--target",
                        laptop.initPid(),
                        "--net",
                        "Xvfb",
                        "-displayfd",
                        "1",
                        "-nolisten",
                        "unix",
                        "-nolisten",
                        "tcp")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            String log = laptop.run(
                    "DISPLAY=:" + display.inputReader().readLine() + " " + REQUIRE_CACHE
                            + "timeout 180 fulcrum-console --seeds n1 --key cluster.key --size 1000x700 --screenshot map.png --exit 2>&1");
            assertFalse(log.contains("UnsatisfiedLinkError"), log);
        } finally {
            display.destroy();
        }
        assertEquals(
                1000, ImageIO.read(laptop.node().file("/root/map.png").toFile()).getWidth());
        assertEquals(
                "",
                Checkout.run(
                        "desktop-file-validate",
                        laptop.node()
                                .file("/usr/share/applications/fulcrum-console.desktop")
                                .toString()));
        laptop.upload(Packages.deb("fulcrum-node"));
        assertContains(
                "fulcrum-console " + Release.current().describe(),
                laptop.run("dpkg -i fulcrum-node_*.deb; fulcrum console --version"));
    }

    /** The database of rpm does not know Debian's libraries, so rpm cannot check the dependencies here. */
    @Test
    void rpmInstallsRunsUpgradesAndErases() throws IOException {
        for (String name : Packages.NAMES) {
            rpmServer.upload(Packages.rpm(name));
        }
        rpmServer.installWithDownloads("rpm");
        rpmServer.run("rpm --install --nodeps *.rpm; rpm --verify --nodeps --all; ls /usr/lib64/libfulcrum.so");
        rpmServer.run("fulcrum key new; " + REQUIRE_CACHE + "fulcrum join n3");
        String oldRuntime = rpmServer.run("pgrep -x java");
        rpmServer.run("rpm --reinstall --nodeps fulcrum-node-*.rpm");
        assertNotEquals(oldRuntime, rpmServer.run("pgrep -x java"));
        assertEquals("n3", rpmServer.run("fulcrum run -- sh -c 'fulcrum-self where; exit'"));
        rpmServer.run("rpm --erase " + String.join(" ", Packages.NAMES));
        assertEquals("", rpmServer.attempt("pgrep -x java").text());
        assertEquals("", rpmServer.run("find /usr /etc/systemd -name '*fulcrum*'"));
    }

    @Test
    void systemdOfTheLabCannotChangeTheKernelOrSeeDisks() {
        assertEquals(
                "", server.run("find /proc/sys/{kernel,vm,fs} /sys/kernel/mm -type f -writable; find /dev -type b"));
        assertEquals("0::/init.scope", server.run("grep ^0: /proc/1/cgroup"));
        assertContains(
                "0::/fulcrum-installed-files-n1/init.scope",
                Checkout.run("cat", "/proc/" + server.initPid() + "/cgroup"));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
