package org.fulcrum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test of C code. {@code ./fulcrum test --all} runs its class a second time, with AddressSanitizer and UBSan.
 * The test must get the code from {@link NativeCode} or from the class path.
 */
@Inherited
@ExtendWith(SanitizerReports.class)
@Tag("sanitized")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Sanitized {}
