package org.fulcrum.runtime.api.connection;

import java.nio.file.Path;

/** The key with which a console proves the identity of its user. */
public sealed interface ConsoleKey {
    /** {@code ~/.config/fulcrum/person.pem}, or else the cluster key of this machine if the user can read it. */
    record Default() implements ConsoleKey {}

    /** A PEM file with a person's private key, certificate and CAs, as {@code fulcrum key person} writes it. */
    record Person(Path file) implements ConsoleKey {}

    /** A cluster key. A user who can read it is an administrator. */
    record Cluster(Path file) implements ConsoleKey {}

    /** No key, for a cluster with {@code security=off}. */
    record None() implements ConsoleKey {}
}
