package org.fulcrum.runtime.job.holding;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.job.Relay;

/** The relays that a job has from earlier moves, and the replacements of their pipes by the keys of the pipes. */
public record JobRelays(List<Relay> relays, Map<String, Holding> contentByPipe) {
    /** The relays of a job without any. */
    public static final JobRelays NONE = new JobRelays(List.of(), Map.of());
}
