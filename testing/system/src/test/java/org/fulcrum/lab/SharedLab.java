package org.fulcrum.lab;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Lends a running lab with three nodes to a test class. The class gets the lab as a parameter of its constructor.
 * Starting a lab for each class would keep both processors busy for several seconds. Also, nodes become faster after
 * their first moves.
 *
 * <p>A class may use the shared lab if it leaves no traces there. It must need no special configuration, and revert all
 * its changes, such as drains and the policy. Its programs must end with the class, and its files must be in the nodes'
 * {@code /tmp}. It must restart all runtimes that it has stopped. This is checked before the lab is lent to the next
 * class. After a failed test, the lab is ended.
 */
public final class SharedLab implements ParameterResolver, AfterTestExecutionCallback, AfterAllCallback {
    /** Nodes of the shared lab. */
    public static final List<String> NODES = List.of("n1", "n2", "n3");

    /**
     * Names of the processes that belong to the node itself: the runtime, the server of {@code lab-rsh}, and the
     * command for which the node's first process waits.
     */
    private static final Set<String> OWN_PROCESSES = Set.of("java", "lab-rsh", "sleep");

    private static final Duration TIDY_TIMEOUT = Duration.ofSeconds(3);
    private static final Namespace NAMESPACE = Namespace.create(SharedLab.class);
    private static final String LENT = "lent";
    private static final String FAILED = "failed";

    /** The lab ends with this JVM. A store of JUnit would end it after each class if Maven uses several JVMs. */
    private static final LabPool POOL = new LabPool("t-shared" + TestRun.jvmId(), 1, NODES.size());

    static {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(POOL::close));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Lab.class;
    }

    /** Lends the lab to the test class until the class has ended. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Lab lab = POOL.borrow();
        while (!becomesTidy(lab)) {
            POOL.giveBack(lab, false);
            lab = POOL.borrow();
        }
        store(context).put(LENT, lab);
        return lab;
    }

    /** Waits until the lab is tidy, at most 3 s. Nodes list a program for a moment after its end. */
    private static boolean becomesTidy(Lab lab) {
        try {
            Waits.until("the shared lab is tidy", TIDY_TIMEOUT, () -> isTidy(lab));
            return true;
        } catch (AssertionError untidy) {
            System.out.println("starting a new shared lab, because the previous class has left traces");
            return false;
        }
    }

    /**
     * Deletes the files in the nodes' {@code /tmp}. Returns true if the previous class has left no traces: no process
     * is managed, the first process of each node has only the node's own processes as children, and all nodes are open.
     */
    private static boolean isTidy(Lab lab) {
        String script = "find /tmp -mindepth 1 -delete && ps --ppid 1 -o comm=";
        for (String node : NODES) {
            Lab.CommandResult result = lab.exec(node, "sh", "-c", script);
            if (result.status() != 0 || !result.text().lines().allMatch(OWN_PROCESSES::contains)) {
                return false;
            }
        }
        return LabNode.of(lab, "n1").processes().isEmpty()
                && lab.json("n1", "nodes").getAsJsonArray().asList().stream()
                        .map(node -> node.getAsJsonObject().getAsJsonObject("standing"))
                        .allMatch(
                                standing -> standing.get("state").getAsString().equals("OPEN"));
    }

    /** Returns the store that belongs to the test class. */
    private static ExtensionContext.Store store(ExtensionContext context) {
        ExtensionContext classContext = context;
        while (classContext.getTestMethod().isPresent()) {
            classContext = classContext.getParent().orElseThrow();
        }
        return classContext.getStore(NAMESPACE);
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        context.getExecutionException().ifPresent(e -> store(context).put(FAILED, e));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Lab lab = store(context).remove(LENT, Lab.class);
        if (lab != null) {
            boolean passed = store(context).get(FAILED) == null
                    && context.getExecutionException().isEmpty();
            POOL.giveBack(lab, passed);
        }
    }
}
