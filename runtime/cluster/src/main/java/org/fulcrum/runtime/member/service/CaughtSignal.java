package org.fulcrum.runtime.member.service;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.CountDownLatch;

/** Signals that this process handles itself. */
public final class CaughtSignal {
    /** Stops a runtime, and announces that the next one starts right away. */
    public static final String RESTART = "USR1";

    /** The signal of Ctrl-C. */
    public static final String INTERRUPT = "INT";

    private CaughtSignal() {}

    /**
     * Returns a latch that opens when the signal arrives. JEP 260 keeps {@code sun.misc.Signal} for this purpose.
     * Reflection avoids a warning of javac that cannot be suppressed.
     */
    public static CountDownLatch listen(String name) {
        CountDownLatch received = new CountDownLatch(1);
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle open = MethodHandles.lookup().bind(received, "countDown", MethodType.methodType(void.class));
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(open, 0, signal)));
            return received;
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(
                    "cannot handle SIG" + name + "; Java needs the module jdk.unsupported", missing);
        }
    }
}
