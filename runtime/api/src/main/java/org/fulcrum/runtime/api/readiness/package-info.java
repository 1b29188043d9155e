/** The result of {@code fulcrum survey}: which running jobs could migrate, hibernate or be protected. */
@NullMarked
package org.fulcrum.runtime.api.readiness;

import org.jspecify.annotations.NullMarked;
