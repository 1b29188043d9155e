package org.fulcrum.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Appends the seconds and the name of each test class to the file that {@code fulcrum.test.times} names. JUnit loads
 * this class as a service.
 *
 * <p>JUnit's own times leave out the constructor, in which many classes start a lab. The classes of one JVM run one
 * after the other, so the time of a class here begins when the previous class has ended.
 */
public final class ClassTimer implements TestExecutionListener {
    private long startNanos;

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan plan) {
        startNanos = System.nanoTime();
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String file = System.getProperty("fulcrum.test.times");
        if (file != null && test.getSource().orElse(null) instanceof ClassSource source) {
            long now = System.nanoTime();
            String line = String.format(Locale.ROOT, "%.1f %s%n", (now - startNanos) / 1e9, source.getClassName());
            startNanos = now;
            try {
                Files.writeString(Path.of(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
