package org.fulcrum.runtime.api.request;

/**
 * A result that is a JSON document. Its keys are those that a command prints with {@code --json}, or that nodes share.
 */
public record JsonText(String text) {}
