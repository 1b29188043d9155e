/** Tests of whole jobs that get new homes. */
@NullMarked
package org.fulcrum.lab.job;

import org.jspecify.annotations.NullMarked;
