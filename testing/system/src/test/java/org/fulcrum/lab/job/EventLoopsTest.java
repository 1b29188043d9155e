package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.lab.Conda;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs with the io_uring of a current libuv. {@link JobMoveTest} has the quick test. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
class EventLoopsTest extends ProtectedJobLab {
    /** Four clients ask a server without a break, each time on a new connection. */
    private static final String SERVER = """
        exec $NODE - <<'END'
        const fs = require('fs'), http = require('http')
        let answers = 0, wrong = 0
        const server = http.createServer((request, response) => response.end(request.url)).listen(0, '127.0.0.1', async () => {
          const ask = path => new Promise(done => http.get({host: '127.0.0.1', port, path, agent: false},
              response => response.toArray().then(parts => done(parts.join('')))))
          const port = server.address().port
          await Promise.all([1, 2, 3, 4].map(async client => {
            for (let n = 0; !fs.existsSync('go'); n++) {
              if (await ask(`/${client}/${n}`) !== `/${client}/${n}`) wrong++
              if (++answers === 1000) fs.writeFileSync('ready', '')
              await new Promise(done => setTimeout(done, 5))
            }
          }))
          console.log('wrong', wrong)
          server.close()
        })
        END
        """;

    EventLoopsTest() {
        super("t-loops");
    }

    private ScriptJob startNode(String options) throws IOException {
        assumeTrue(Conda.isAvailable(), "a current Node.js requires micromamba");
        Path programs = Conda.install(Path.of("/var/cache/fulcrum-programs/node"), List.of("nodejs>=24"));
        return new ScriptJob(lab, "here" + options, "NODE=" + programs + "/node exec $JOB >out 2>&1", SERVER);
    }

    private static void assertRight(ScriptJob job) throws IOException {
        job.resume();
        assertEquals(0, job.order("wait").status(), () -> job.text("out"));
        assertEquals("wrong 0", job.text("out"));
    }

    @Test
    void serverWithItsClientsMigratesAndHibernates() throws IOException {
        try (ScriptJob job = startNode("")) {
            job.travel();
            assertRight(job);
        }
    }

    @Test
    void serverWithItsClientsSurvivesACrash() throws IOException {
        try (ScriptJob job = startNode(" --protect 1h")) {
            job.order("checkpoint").requireSuccess();
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRight(job);
        }
    }

    @Test
    void otherRingIsRefused() throws IOException {
        JobMoveTest.assumeRings(lab);
        try (ScriptJob job = new ScriptJob(lab, "/usr/bin/python3 ring.py 64")) {
            assertContains(
                    "does more than libuv's event loop", job.migrate("n2").errors());
            job.finish().requireSuccess();
        }
    }

    @Test
    void protectedJobGetsTheRingOfLibuvOnlyIfItAsks() throws IOException {
        JobMoveTest.assumeRings(lab);
        String script = "/usr/bin/python3 ring.py 256; FULCRUM_IO_URING=1 /usr/bin/python3 ring.py 256";
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", script)) {
            assertContains("without FULCRUM_IO_URING", job.order("checkpoint").errors());
            job.finish().requireSuccess();
            assertEquals("Function not implemented\nTrue", job.text("out"));
        }
    }
}
