package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * The network namespace of a process. A socket belongs to its namespace for life, whichever thread uses the socket.
 *
 * @param caretaker the process that keeps the namespace alive
 */
public record NetworkNamespace(ProcessId caretaker) {
    /** Returns the namespace of the runtime. */
    public static NetworkNamespace ofNode() {
        return new NetworkNamespace(ProcessId.of((int) ProcessHandle.current().pid()));
    }

    /** Creates a socket in this namespace, and returns a descriptor of the runtime. */
    public int socket(int domain, int type, int protocol) {
        IntSupplier creation = () -> (int) Kernel.call(Nr.SOCKET, domain, type | SOCK_CLOEXEC, protocol);
        return (int) Kernel.check(
                caretaker.pid() == ProcessHandle.current().pid() ? creation.getAsInt() : inside(creation),
                "creating a socket in a job network");
    }

    /** The thread ends afterwards, so that no other work happens in the wrong namespace. */
    private int inside(IntSupplier work) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try (DescriptorPool pool = new DescriptorPool()) {
                                long entered = Kernel.call(Nr.SETNS, pool.add(caretaker.open()), CLONE_NEWNET);
                                return entered < 0 ? (int) entered : work.getAsInt();
                            }
                        },
                        task -> Thread.ofPlatform().daemon().name("job network").start(task))
                .join();
    }

    /** Returns the text of a file in /proc/net; empty if there is none. */
    public String table(String name) {
        return KernelFiles.read(Path.of("/proc/" + caretaker.pid() + "/net/" + name));
    }
}
