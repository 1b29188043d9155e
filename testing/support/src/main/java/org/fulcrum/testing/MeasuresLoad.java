package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Lets the class of this test run alone, because its result depends on the load of the machine. A test that fails under
 * load for any other reason has found a race, and must not get this annotation.
 */
@Inherited
@Tag("measures-load")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface MeasuresLoad {}
