package org.fulcrum.runtime.api.job;

/**
 * Names a job in an event or a loss.
 *
 * @param id empty if the process has only just started, and belongs to one of its user's jobs
 * @param name such as {@code slurm/12 render}; empty if the job has neither an id in Slurm nor a name that the reader
 *     may see
 * @param command the command of the first process
 */
public record JobName(String id, String name, String command) {}
