package org.fulcrum.runtime.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Uses a copy of {@code /proc/sys}, because these settings apply to the whole machine, or are missing in its kernel.
 */
class RightsCheckTest {
    @ParameterizedTest
    @CsvSource({
        "kernel/yama/ptrace_scope,0,false,[]",
        "kernel/yama/ptrace_scope,1,false,[WARNING]",
        "kernel/yama/ptrace_scope,2,false,[ERROR]",
        "kernel/yama/ptrace_scope,2,true,[]",
        "kernel/yama/ptrace_scope,3,true,[ERROR]",
        "kernel/apparmor_restrict_unprivileged_userns,1,false,[WARNING]",
        "kernel/apparmor_restrict_unprivileged_userns,1,true,[]",
        "kernel/unprivileged_userns_clone,0,false,[ERROR]"
    })
    void settingIsReportedIfItHindersThisUser(
            String name, String value, boolean root, String expected, @TempDir Path sysctls) throws IOException {
        TextFile.replace(sysctls.resolve(name), value + "\n");
        List<Diagnosis.Level> levels = new ArrayList<>();
        new RightsCheck(sysctls, result -> levels.add(result.level())).checkSysctls(root);
        assertEquals(expected, levels.toString());
    }
}
