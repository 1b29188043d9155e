package org.fulcrum.app;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks all packages of the product for cycles. Only this module sees all of them. */
@AnalyzeClasses(
        packages = "org.fulcrum",
        importOptions = {DoNotIncludeTests.class, PackageCyclesTest.NoTestJars.class})
class PackageCyclesTest {
    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().matching("org.fulcrum.(**)")
            .should()
            .beFreeOfCycles()
            .because("a reader can then understand the packages one after the other");

    /** Leaves out the jars in which modules share classes of their tests. */
    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }
}
