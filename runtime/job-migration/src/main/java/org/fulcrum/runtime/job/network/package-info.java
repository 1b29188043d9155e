/**
 * The job network of a part on one node: its namespaces, its device, its routes and its way out.
 * docs/engineers/parts.md describes the whole. {@code PartNetworks} and {@code PartNetwork} are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.job.network;

import org.jspecify.annotations.NullMarked;
