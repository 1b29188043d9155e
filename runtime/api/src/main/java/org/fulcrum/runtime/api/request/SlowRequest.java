package org.fulcrum.runtime.api.request;

/** Marks a request that may take longer than 5 s. A node first reports that it has accepted such a request. */
public interface SlowRequest {}
