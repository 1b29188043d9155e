package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EpilogScriptTest {
    /** In a script, {@code ~} stands for a line break, and {@code BIN} for the directory of the program. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '@',
            quoteCharacter = '%',
            value = {
                "BIN/fulcrum-slurm leaving && exit 0~rm -rf x @ none",
                "if \"BIN/fulcrum-slurm\" leaving; then exit; fi; rm x @ none",
                "guard=BIN/fulcrum-slurm~$guard leaving || pkill -U 5 @ none",
                "subprocess.call(['BIN/fulcrum-slurm', 'leaving']) @ none",
                "echo done # harmless for fulcrum-slurm @ none",
                "rm -rf x @ has no guard",
                "echo~# BIN/fulcrum-slurm leaving && exit 0~rm x @ has no guard",
                "BIN/fulcrum-slurm~rm x @ has no guard",
                "fulcrum-slurm leaving && exit 0 @ calls fulcrum-slurm without its full path",
                "${BASE}/fulcrum-slurm leaving && exit 0 @ calls ${BASE}/fulcrum-slurm without its full path",
                "/no/fulcrum-slurm leaving && exit 0 @ calls /no/fulcrum-slurm, which is no program on this node",
                "/bin/rm -rf x~BIN/fulcrum-slurm leaving && exit 0 @ has `rm` in front of its guard"
            })
    void guardCountsOnlyIfItCanWork(String script, String flaw, @TempDir Path bin) throws IOException {
        Files.createFile(
                bin.resolve("fulcrum-slurm"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));

        assertEquals(
                flaw,
                new EpilogScript("#!/bin/sh\n" + script.replace('~', '\n').replace("BIN", bin.toString()))
                        .flaw()
                        .orElse("none"));
    }
}
