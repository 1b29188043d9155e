package org.fulcrum.runtime.cluster.group;

import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.FilterInfo;
import java.io.ObjectInputFilter.Status;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents peers from sending serialized Java objects through JGroups, because deserializing them could run harmful
 * code. JGroups' ObjectMessage encodes JGroups' own Streamable types itself, and the protocol STABLE needs them. For
 * all other objects, ObjectMessage uses Java serialization, which Fulcrum never sends. Therefore this filter rejects
 * each Java deserialization that JGroups starts. It does not affect other code in the JVM.
 */
final class JavaObjectFilter {
    private static final Logger LOG = LoggerFactory.getLogger(JavaObjectFilter.class);
    private static final StackWalker WALKER = StackWalker.getInstance();
    private static final int MAX_FRAMES = 64;
    private static boolean installed;

    private JavaObjectFilter() {}

    /** Installs the filter. Only the first call in a JVM has an effect. */
    static synchronized void install() {
        if (installed) {
            return;
        }
        installed = true;
        try {
            ObjectInputFilter.Config.setSerialFilter(JavaObjectFilter::decide);
        } catch (IllegalStateException alreadySet) {
            LOG.info(
                    LogEvent.NODE_LIMITED,
                    "filter for Java objects from peers not installed: this JVM already has a serialization filter");
        }
    }

    private static Status decide(FilterInfo info) {
        boolean forJGroups = WALKER.walk(frames ->
                frames.limit(MAX_FRAMES).anyMatch(frame -> frame.getClassName().startsWith("org.jgroups.")));
        return forJGroups ? Status.REJECTED : Status.UNDECIDED;
    }
}
