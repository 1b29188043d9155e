/**
 * A console outside of the cluster's network. {@link org.fulcrum.runtime.node.ssh.SshConnection} reaches the local
 * socket of one node through ssh. The console is no member then, and has the rights of the user who has logged in.
 *
 * <p>Threads: each request has its own virtual thread, and one more polls for snapshots.
 */
@NullMarked
package org.fulcrum.runtime.node.ssh;

import org.jspecify.annotations.NullMarked;
