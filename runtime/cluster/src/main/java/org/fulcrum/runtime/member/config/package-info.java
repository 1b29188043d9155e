/**
 * Reads and checks the configuration of a node. Finds values that the configuration does not contain, such as the
 * node's own address. {@link org.fulcrum.runtime.member.config.StartCheck} tests whether a node could start with a
 * configuration.
 */
@NullMarked
package org.fulcrum.runtime.member.config;

import org.jspecify.annotations.NullMarked;
