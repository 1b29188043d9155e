package org.fulcrum.runner;

import java.util.Set;

/**
 * A test class in the queue.
 *
 * @param tags the tags of all its selected tests
 */
record TestClass(TestJvm jvm, String className, Set<String> tags) {
    /** Returns a name that is unique in a run, and that has no spaces. */
    String name() {
        return jvm.isSanitized() ? className + "+sanitizers" : className;
    }

    boolean runsAlone() {
        return tags.contains("measures-load");
    }

    boolean startsSlurm() {
        return tags.contains("starts-slurm");
    }

    boolean testsCCode() {
        return tags.contains("sanitized");
    }

    boolean needsLab() {
        return tags.contains("lab");
    }
}
