package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code packaging/release.sh} in small repositories. */
class VersionTest {
    @Test
    void versionRisesWithEachCommitAndIsTheSameInAShallowClone(@TempDir Path work) {
        String origin = work.resolve("origin").toString();
        Checkout.run("git", "init", origin);
        Checkout.run("cp", "--parents", "pom.xml", "packaging/release.sh", origin);
        Checkout.run("git", "-C", origin, "add", ".");
        String previous = "0";
        for (String time : List.of("2026-01-31T23:59:59Z", "2026-01-31T23:59:59Z", "2026-01-31T20:00:00-05:00")) {
            Checkout.run(
                    "env",
                    "GIT_CONFIG_GLOBAL=/dev/null",
                    "GIT_COMMITTER_DATE=" + time,
                    "git",
                    "-C",
                    origin,
                    "-c",
                    "user.name=Test",
                    "-c",
                    "user.email=test@example.org",
                    "commit",
                    "--allow-empty",
                    "-m",
                    "Change");
            String version = release(origin).getFirst().replace("version=", "");
            Checkout.run("dpkg", "--compare-versions", version, "gt", previous);
            previous = version;
        }
        String clone = work.resolve("clone").toString();
        Checkout.run("git", "clone", "--depth", "1", "file://" + origin, clone);
        String commit = Checkout.run("git", "-C", origin, "rev-parse", "--short=12", "HEAD");
        assertEquals(List.of("version=" + previous, "commit=" + commit), release(clone));
    }

    private static List<String> release(String checkout) {
        return Checkout.run(checkout + "/packaging/release.sh").lines().toList();
    }
}
