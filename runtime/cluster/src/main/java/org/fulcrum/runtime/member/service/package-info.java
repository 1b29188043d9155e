/**
 * Connects a node to its service manager: signals, the state of the service, and journald. All classes are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.member.service;

import org.jspecify.annotations.NullMarked;
