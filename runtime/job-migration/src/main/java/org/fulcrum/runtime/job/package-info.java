/**
 * Job migration, hibernation and checkpoint/restart: the types that all subpackages share. Each subpackage uses only
 * those before it: family, scratch, container, ipc, holding, examination, image, copy, store, increment, protection,
 * caller, network, move, service. Paths have one character per byte.
 */
@NullMarked
package org.fulcrum.runtime.job;

import org.jspecify.annotations.NullMarked;
