/** Tests of job migration. */
@NullMarked
package org.fulcrum.lab.job;

import org.jspecify.annotations.NullMarked;
