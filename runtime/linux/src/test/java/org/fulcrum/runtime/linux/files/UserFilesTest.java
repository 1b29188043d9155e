package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.sys.HostUsers;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requires root, to take the rights of other users. */
@Tag("lab")
class UserFilesTest {
    @ParameterizedTest
    @CsvSource({
        "a, 1234, 0600, 0755, true",
        "a, 1235, 0640, 0755, false",
        "b, 1234, 0640, 0755, false",
        "b, 0, 0640, 0755, false",
        "b, 0, 0644, 0755, true",
        "b, 0, 0644, 0750, false"
    })
    void onlyReadableFilesAreComparedAndOpened(
            String site, int uid, int mode, int directoryMode, boolean readable, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "text");
        Files.setAttribute(file, "unix:uid", 1234);
        Files.setAttribute(file, "unix:mode", mode);
        Files.setAttribute(directory, "unix:mode", directoryMode);
        try (FileHashes hashes = new FileHashes(directory);
                BodyFiles opened = new BodyFiles()) {
            FileIdentity identity = hashes.identity(file.toString(), (Long) Files.getAttribute(file, "unix:ino"))
                    .orElseThrow();
            UserFiles files = new UserFiles(hashes, new HostUsers("a").forFiles(new SiteUser(site, uid, uid)));
            assertEquals(readable ? FileIdentity.Match.SAME : FileIdentity.Match.DIFFERENT, files.compare(identity));
            assertEquals(readable, opened.addIfSame(identity, files));
            assertEquals("text", Files.readString(file), "the thread has its own rights again");
        }
    }
}
