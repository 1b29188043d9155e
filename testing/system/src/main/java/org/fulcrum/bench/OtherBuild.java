package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab.CommandResult;

/**
 * The commit with which {@code --against} compares this build.
 *
 * @param revision name that the user has given
 * @param commit full hash of the commit
 */
record OtherBuild(String revision, String commit) {
    /** Finds the commit of a release number or a git revision. Returns empty if this clone has no such commit. */
    static Optional<OtherBuild> find(String revision) {
        CommandResult release = Checkout.tryRun("packaging/release-commit.sh", revision);
        String name = release.status() == 0 ? release.text().strip() : revision;
        CommandResult found = Checkout.tryRun("git", "rev-parse", "--verify", "--end-of-options", name + "^{commit}");
        return found.status() == 0
                ? Optional.of(new OtherBuild(revision, found.text().strip()))
                : Optional.empty();
    }

    /** Returns the commit of a release that is a baseline. */
    static OtherBuild ofRelease(String number) throws IOException {
        return find(number).orElseThrow(() -> new IOException("this clone lacks the commit of release " + number));
    }

    /**
     * Builds a Maven module of the commit and its dependencies, unless they are in the cache.
     *
     * @return the checkout of the commit
     */
    Path build(String module) throws IOException {
        CommandResult built =
                Checkout.tryRun("testing/lab/old-release.sh", commit, System.getProperty("java.home"), module);
        if (built.status() != 0) {
            throw new IOException("cannot build " + describe() + ": " + built.errors());
        }
        return Path.of(built.text().strip());
    }

    /** Returns the revision and its commit as text for people. */
    String describe() {
        return revision + " (commit " + commit.substring(0, 12) + ")";
    }
}
