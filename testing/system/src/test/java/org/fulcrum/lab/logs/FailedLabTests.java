package org.fulcrum.lab.logs;

import java.io.IOException;
import java.lang.reflect.Constructor;
import org.fulcrum.lab.LabLogs;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.opentest4j.TestAbortedException;

/**
 * Saves the logs of the labs when a test with the tag {@code lab} fails, and adds their directory to the failure. JUnit
 * loads this class as a service.
 */
public final class FailedLabTests
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, InvocationInterceptor {
    private static final Namespace NAMESPACE = Namespace.create(FailedLabTests.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        beforeEach(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put(context.getUniqueId(), System.nanoTime());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Long startNanos = context.getStore(NAMESPACE).get(context.getUniqueId(), Long.class);
        if (startNanos != null) {
            context.getExecutionException().ifPresent(failure -> saveLogs(context, failure, startNanos));
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }

    /** JUnit calls no other method of this class if the constructor of a test class fails. */
    @Override
    public <T> T interceptTestClassConstructor(
            Invocation<T> invocation, ReflectiveInvocationContext<Constructor<T>> constructor, ExtensionContext context)
            throws Throwable {
        long startNanos = System.nanoTime();
        try {
            return invocation.proceed();
        } catch (Exception | AssertionError failure) {
            saveLogs(context, failure, startNanos);
            throw failure;
        }
    }

    private static void saveLogs(ExtensionContext context, Throwable failure, long startNanos) {
        if (!context.getTags().contains("lab") || failure instanceof TestAbortedException) {
            return;
        }
        String name = context.getRequiredTestClass().getSimpleName()
                + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
        try {
            LabLogs.ofThisJvm().save(name, startNanos).ifPresent(directory -> {
                // The summary of `./fulcrum test` searches for this text.
                Exception note = new Exception("the logs of the lab are in " + directory);
                note.setStackTrace(new StackTraceElement[0]);
                failure.addSuppressed(note);
            });
        } catch (IOException notSaved) {
            failure.addSuppressed(notSaved);
        }
    }
}
