package org.fulcrum.runtime.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "person", description = "Issues the certificate with which a person's console joins the cluster.")
final class KeyPersonVerb extends KeyFileVerb {
    private static final int MAX_DAYS = 3650;

    @Parameters(paramLabel = "NAME", description = "Login name of the person on the nodes.")
    private String name = "";

    @Option(
            names = "--role",
            paramLabel = "viewer|owner|operator|admin",
            description = "Role of the person. Without it, people.admin and people.operator of each node decide.")
    private @Nullable Role role;

    @Option(names = "--days", paramLabel = "N", description = "Validity in days (${DEFAULT-VALUE}).")
    private int days = 365;

    @Option(
            names = {"--site", "--cluster"},
            paramLabel = "NAME",
            description = "Name of the cluster (that of the local node).")
    private @Nullable String site;

    @Option(names = "--out", paramLabel = "FILE", description = "File to write (NAME.pem).")
    private @Nullable Path output;

    @Override
    String run(Path keyFile) throws IOException {
        if (!name.matches(Identity.NAME) || site != null && !site.matches(Identity.NAME)) {
            throw new CommandLine.ParameterException(
                    commandLine(), "a name must have 1 to 63 letters, digits, '.', '_' or '-'");
        }
        if (days < 1 || days > MAX_DAYS) {
            throw new CommandLine.ParameterException(commandLine(), "--days must be 1 to " + MAX_DAYS);
        }
        Path file = output != null ? output : Path.of(name + ".pem");
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " already exists; remove it, or name another file with --out");
        }
        ClusterKey key = ClusterKey.read(keyFile);
        String cluster = site != null ? site : Tables.text(askForKeys("name the cluster with --site"), "site");
        Identity person = new Identity(cluster, Identity.Kind.PERSON, name, Optional.ofNullable(role));
        key.writeCertificate(file, person, Duration.ofDays(days));
        return "wrote " + file + " for " + person + ", valid for " + days + " days\nThe file contains a private key. "
                + name + " stores it as ~/.config/fulcrum/person.pem.";
    }
}
