package org.fulcrum.runtime;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.junit.jupiter.api.Test;

/** Checks the condition of the architecture rule with the class {@link Sample}. */
class TrustedPathsTest {
    /** Is only analyzed, and never runs. */
    static final class Sample {
        private Sample() {}

        static void change(Agent root, UserAgent user, Path path) throws IOException {
            root.call(Nr.CHMOD, path.toString(), 01777);
            user.call(Nr.MKDIR, path.toString(), 0700);
            if (Files.exists(path)) {
                Files.delete(path);
            }
        }
    }

    private static List<String> violations(String list) {
        return classes()
                .should(new TrustedPaths("src/test/java", list))
                .evaluate(new ClassFileImporter().importClasses(TrustedPathsTest.class, Sample.class))
                .getFailureReport()
                .getDetails();
    }

    @Test
    void unlistedOperationsOfRootAreViolations() {
        assertEquals(
                List.of("TrustedPathsTest uses [Files.delete, Nr.CHMOD], but the list has [Files.delete]"),
                violations("TrustedPathsTest Files.delete"));
    }

    @Test
    void listMustNameExactlyTheOperationsOfRoot() {
        String line = "TrustedPathsTest Files.delete Nr.CHMOD";
        assertEquals(List.of(), violations(line));
        assertEquals(1, violations(line + " Files.move").size());
        assertEquals(1, violations(line + "\nRemoved Files.move").size());
    }
}
