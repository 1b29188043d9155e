package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.security.ClusterKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The common part of the verbs that work on the file of the cluster key. */
@Command(mixinStandardHelpOptions = true)
abstract class KeyFileVerb implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--key", paramLabel = "FILE", description = "The cluster key (${DEFAULT-VALUE}).")
    private Path file = ClusterKey.DEFAULT_FILE;

    @Option(names = "--socket", paramLabel = "PATH", description = "Socket of the local node (${DEFAULT-VALUE}).")
    private Path socket = DefaultPaths.socket();

    /** Carries out the verb, and returns the text to print. */
    abstract String run(Path keyFile) throws IOException;

    @Override
    public Integer call() throws IOException {
        try {
            commandLine().getOut().println(run(file));
            commandLine().getOut().flush();
            return ExitStatus.DONE;
        } catch (AccessDeniedException denied) {
            throw new IOException("cannot write " + denied.getFile() + ": permission denied", denied);
        }
    }

    /** Asks the local node about the keys of the site. If that fails, the error ends with {@code alternative}. */
    final JsonObject askForKeys(String alternative) throws IOException {
        return ask(Verb.request("keys"), alternative).getAsJsonObject("keys");
    }

    /** Returns the answer of the local node. If there is none, the error ends with {@code alternative}. */
    final JsonObject ask(JsonObject request, String alternative) throws IOException {
        try (LocalClient node = LocalClient.connect(socket)) {
            JsonObject answer = node.ask(request, Verb::ignoreProgress);
            if (!Verb.isOk(answer)) {
                throw new IOException(Tables.text(answer, "message") + "; " + alternative);
            }
            return answer;
        } catch (NoNodeException none) {
            throw new IOException("no node is running at " + socket + "; " + alternative, none);
        }
    }

    final CommandLine commandLine() {
        return Objects.requireNonNull(spec).commandLine();
    }

    @Command(name = "new", description = "Creates the key of a new cluster, with mode 0400.")
    static final class Create extends KeyFileVerb {
        @Override
        String run(Path keyFile) throws IOException {
            if (Files.exists(keyFile)) {
                throw new IOException(keyFile + " already exists; `fulcrum key rotate` replaces a key that is in use");
            }
            ClusterKey key = ClusterKey.create();
            key.writeNew(keyFile);
            return "wrote " + keyFile + ", fingerprint " + key.fingerprint() + "\nCopy it to every node: scp -p "
                    + keyFile + " NODE:" + ClusterKey.DEFAULT_FILE;
        }
    }

    @Command(
            name = "export",
            description = "Prints the public part of the key. Partner sites store it as /etc/fulcrum/sites/SITE.pem.")
    static final class Export extends KeyFileVerb {
        @Override
        String run(Path keyFile) throws IOException {
            return ClusterKey.read(keyFile).exportAuthorities().strip();
        }
    }
}
