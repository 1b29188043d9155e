package org.fulcrum.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import javafx.application.Platform;
import org.fulcrum.app.gallery.Gallery;

/** Checks that the console uses no sample data, and which class ends the program. */
@AnalyzeClasses(
        packages = {"org.fulcrum.app", "org.fulcrum.views"},
        importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule ONLY_SHUTDOWN_ENDS_THE_PROGRAM = noClasses()
            .that()
            .doNotHaveFullyQualifiedName(Shutdown.class.getName())
            .should()
            .callMethod(Platform.class, "exit")
            .orShould()
            .callMethod(System.class, "exit", int.class)
            .orShould()
            .callMethod(Runtime.class, "exit", int.class)
            .orShould()
            .callMethod(Runtime.class, "halt", int.class)
            .because("JavaFX crashes the JVM if the toolkit ends while a popup is open; Shutdown hides popups first");

    @ArchTest
    static final ArchRule ONLY_THE_GALLERY_USES_ITS_CLASSES = noClasses()
            .that()
            .resideOutsideOfPackage("org.fulcrum.app.gallery..")
            .and()
            .doNotHaveFullyQualifiedName(Gallery.class.getName())
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.fulcrum.app.gallery..")
            .because("the gallery contains sample data, which must not appear in a console");
}
