package org.fulcrum.runtime.member.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.platform.DefaultPaths;

/**
 * The directory of the programs and libraries that a node unpacks and executes: {@code bin} in its state directory. If
 * the state directory is mounted with {@code noexec}, the run directory is used, or else the default state directory.
 */
public final class ProgramDirectory {
    private static final String NAME = "bin";

    private ProgramDirectory() {}

    /**
     * Returns the directory, and creates the directory if necessary.
     *
     * @throws IOException if none of the directories can be used for programs; the message names the reasons
     */
    public static Path of(NodeConfig config) throws IOException {
        return NativePrograms.executableDirectory(
                Stream.of(config.stateDirectory(), config.runDirectory(), DefaultPaths.stateDirectory())
                        .map(place -> place.resolve(NAME))
                        .toList());
    }

    /**
     * Makes JNA unpack its native library into this directory. By default, JNA uses a cache in the user's home
     * directory, but many system services cannot write there.
     */
    public static void useForLibraries(NodeConfig config) throws IOException {
        if (System.getProperty("jna.tmpdir") == null) {
            System.setProperty("jna.tmpdir", of(config).toString());
        }
    }
}
