package org.fulcrum.runtime.cli.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.cli.program.ExplainVerb;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MpiExplanationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no-answer     | fulcrum: cannot check whether this is an MPI job: the cause
            unknown-verb  | ''
            other-release | ''
            """)
    void failureIsReportedUnlessTheDaemonIsOfRelease04(String code, String warning, @TempDir Path directory)
            throws IOException {
        ExplainVerb verb = new ExplainVerb();
        StringWriter errors = new StringWriter();
        new CommandLine(verb).setErr(new PrintWriter(errors));
        Path socket = directory.resolve("socket");
        try (ServerSocketChannel server =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
                LocalClient client = LocalClient.connect(socket);
                SocketChannel daemon = server.accept()) {
            daemon.write(StandardCharsets.UTF_8.encode("{ok: false, code: '" + code + "', message: 'the cause'}\n"));

            assertEquals(
                    List.of(), MpiExplanation.of(verb, client, "n1:7", false).jobs());
        }
        assertEquals(warning, errors.toString().strip());
    }
}
