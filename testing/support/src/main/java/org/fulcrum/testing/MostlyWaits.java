package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Lets a lab test class run beside two other classes with this annotation. The class must spend most of its time
 * waiting, for example for Slurm or a lease. It must open no window, and its labs need names that no other class uses.
 *
 * <p>Its Slurm jobs must sleep rather than compute, because Slurm binds the first job of every node to the same CPU.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("mostly-waits")
public @interface MostlyWaits {}
