package org.fulcrum.runtime.move.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Environment variables that mark the programs started by {@code fulcrum run}. Descendants inherit the variables. The
 * runtime therefore recognizes a descendant even after its parent has ended.
 */
public final class ManagedMarker {
    private static final String NAME = "FULCRUM_HOME_NODE";
    private static final String AUTOMATIC = "FULCRUM_AUTO";
    private static final String OTHER_SITES = "FULCRUM_OTHER_CLUSTERS";
    private static final String OFF = "off";
    private static final String ON = "on";

    private ManagedMarker() {}

    /** Returns the variables, each as {@code NAME=value}, for a program that starts on this node with these terms. */
    public static List<String> variables(String node, ProcessTerms.Change terms) {
        List<String> variables = new ArrayList<>(List.of(NAME + "=" + node));
        terms.automatic().filter(automatic -> !automatic).ifPresent(no -> variables.add(AUTOMATIC + "=" + OFF));
        terms.otherSites().filter(other -> other).ifPresent(yes -> variables.add(OTHER_SITES + "=" + ON));
        return variables;
    }

    /** Returns the terms in the environment of a process. They were set when its ancestor was started. */
    static ProcessTerms.Change terms(int pid) {
        Map<String, String> environment = ProcFs.environment(pid);
        Optional<String> automatic =
                Optional.ofNullable(environment.get(AUTOMATIC)).filter(OFF::equals);
        Optional<String> otherSites =
                Optional.ofNullable(environment.get(OTHER_SITES)).filter(ON::equals);
        return new ProcessTerms.Change(Optional.empty(), automatic.map(off -> false), otherSites.map(on -> true));
    }

    /** Returns true if a process, or an ancestor of the process, was started as a managed process of the given node. */
    static boolean isMarked(int pid, String node) {
        return node.equals(ProcFs.environment(pid).get(NAME));
    }
}
