package org.fulcrum.runtime.node.service;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.CountDownLatch;

/** SIGUSR1, which stops a runtime and announces that the next one starts right away. */
public final class RestartSignal {
    private RestartSignal() {}

    /**
     * Returns a latch that opens when the signal arrives. JEP 260 keeps {@code sun.misc.Signal} for this purpose.
     * Reflection avoids a warning of javac that cannot be suppressed.
     */
    public static CountDownLatch listen() {
        CountDownLatch received = new CountDownLatch(1);
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle open = MethodHandles.lookup().bind(received, "countDown", MethodType.methodType(void.class));
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("USR1"),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(open, 0, signal)));
            return received;
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("cannot handle SIGUSR1; Java needs the module jdk.unsupported", missing);
        }
    }
}
