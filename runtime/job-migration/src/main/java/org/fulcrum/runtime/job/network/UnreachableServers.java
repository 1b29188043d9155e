package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.SocketFlags.FIRST_EPHEMERAL_PORT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_LISTEN;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.TcpSockets;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.network.TcpTable;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds a server in one part that seems to wait for clients outside the job, such as Jupyter. Such a server listens on
 * a fixed port, not only on the loopback address, and has no client at two consecutive checks. Used by one thread.
 */
public final class UnreachableServers {
    /** A new network namespace chooses ports up to this one, if a program asks for any port. */
    private static final int LAST_EPHEMERAL_PORT = 60_999;

    /** The programs that map one of these files listen only for their own job. */
    private static final Pattern LAUNCHER_FILE = Pattern.compile(
            "/(lib(mpi|pmix|open-pal|open-rte|prrte|slurm)|fulcrum-part|hydra_|mpiexec)[^/\\n]*$", Pattern.MULTILINE);

    private final PartNetwork network;
    private final Supplier<Set<Integer>> members;
    private final Set<Integer> harmless = new HashSet<>();
    private Set<Integer> suspects = Set.of();

    public UnreachableServers(PartNetwork network, Supplier<Set<Integer>> members) {
        this.network = network;
        this.members = members;
    }

    /** Checks once, and returns whether there is a server that the next check may report. */
    public boolean hasSuspect() {
        Optional<Integer> unusedPort = check();
        return !suspects.isEmpty();
    }

    /** Checks once, and returns the port of a server that the previous check has also found. */
    public Optional<Integer> check() {
        List<TcpTable.Row> rows = TcpTable.of(network.namespace());
        Set<Integer> ports = rows.stream()
                .filter(row -> row.state() == TCP_LISTEN)
                .map(TcpTable.Row::port)
                .filter(port -> port < FIRST_EPHEMERAL_PORT || port > LAST_EPHEMERAL_PORT)
                .collect(Collectors.toCollection(HashSet::new));
        rows.stream().filter(row -> row.state() != TCP_LISTEN).forEach(row -> harmless.add(row.port()));
        harmless.retainAll(ports);
        ports.removeAll(harmless);
        Set<Integer> earlier = suspects;
        suspects = ports.isEmpty() ? Set.of() : publicOnes(ports);
        ports.removeAll(suspects);
        harmless.addAll(ports);
        return suspects.stream().filter(earlier::contains).min(Integer::compare);
    }

    /** Returns those ports at which a program other than a launcher listens for other machines. */
    private Set<Integer> publicOnes(Set<Integer> ports) {
        Set<Integer> found = new HashSet<>();
        Set<Integer> ofLaunchers = new HashSet<>();
        for (int pid : members.get()) {
            try (DescriptorPool pool = new DescriptorPool()) {
                List<Integer> own = TcpSockets.of(List.of(pid), pool).stream()
                        .map(TcpRepair::addressOf)
                        .filter(address ->
                                address.length > 0 && !TcpRepair.hostOf(address).isLoopbackAddress())
                        .map(address -> (int) ByteBuffer.wrap(address).getChar(2))
                        .filter(ports::contains)
                        .toList();
                if (!own.isEmpty()) {
                    boolean isLauncher = LAUNCHER_FILE
                            .matcher(ProcFs.text(pid, "maps").orElse(""))
                            .find();
                    (isLauncher ? ofLaunchers : found).addAll(own);
                }
            }
        }
        found.removeAll(ofLaunchers);
        return found;
    }
}
