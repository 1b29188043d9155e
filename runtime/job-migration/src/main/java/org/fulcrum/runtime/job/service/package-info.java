/** Takes the orders and the connections for the moves of jobs. {@link NodeJobMoves} is the entry. */
@NullMarked
package org.fulcrum.runtime.job.service;

import org.jspecify.annotations.NullMarked;
