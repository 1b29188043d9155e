/**
 * Virtual clusters for tests. {@link org.fulcrum.lab.Lab} starts a lab with its own name, and removes the lab
 * afterwards. Tests that use a lab have the tag {@code lab}. They need root, and fail without it. Several threads can
 * use the same lab.
 */
@NullMarked
package org.fulcrum.lab;

import org.jspecify.annotations.NullMarked;
