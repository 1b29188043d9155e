/** Saves the logs of labs in which a test has failed. */
@NullMarked
package org.fulcrum.lab.logs;

import org.jspecify.annotations.NullMarked;
