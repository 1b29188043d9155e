package org.fulcrum.runtime.api.job;

/**
 * Names a job in an order. A migration or a checkpoint fails if the job has a new home by now.
 *
 * @param home for a stored job, a node that takes the orders for it
 * @param pid the first process, on the home node; 0 for a stored job
 */
public record JobKey(String id, String home, int pid) {}
