package org.fulcrum.runtime.platform;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a field of a record, or a kind of a sealed interface, its number in the image of a job. Stored images outlive
 * releases, so a number never changes its meaning.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Numbered {
    /** The number, from 1. */
    int value();

    /** Whether a release that does not know the field may ignore it. Otherwise, that release refuses the image. */
    boolean optional() default false;
}
