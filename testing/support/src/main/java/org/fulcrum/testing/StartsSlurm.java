package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test whose lab has Slurm. With cgroup v2, only one such class runs at a time. Its jobs should sleep rather
 * than compute, because Slurm binds the first job of every node to the same CPU.
 */
@Inherited
@Tag("starts-slurm")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface StartsSlurm {}
