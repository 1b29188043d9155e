package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a slow test that runs only under {@code ./fulcrum test --all}, or when it is selected by name. Its feature must
 * have another test in the first tier.
 */
@Tag("second-tier")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface SecondTier {}
