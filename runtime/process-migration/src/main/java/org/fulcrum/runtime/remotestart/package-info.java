/**
 * Remote starts ({@code fulcrum run --home best}). The starting node describes the caller as a
 * {@link org.fulcrum.runtime.remotestart.JobOwner}. The chosen node answers with a
 * {@link org.fulcrum.runtime.remotestart.JobTicket}. The caller connects with this ticket, and
 * {@link org.fulcrum.runtime.remotestart.JobReception} passes the connection to a new {@code fulcrum-job}. The two C
 * programs in {@code native-btl/job} do everything else, so no runtime is on the path of the job's input and output.
 *
 * <p>Threads: all classes are thread-safe. A connection is handled on its thread of the stream port.
 */
@NullMarked
package org.fulcrum.runtime.remotestart;

import org.jspecify.annotations.NullMarked;
