package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Lets a lab test class run beside one other class with this annotation. The class must neither measure load nor have
 * tight time limits. A lab class with neither this annotation nor {@link MostlyWaits} runs alone.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("tolerates-load")
public @interface ToleratesLoad {}
