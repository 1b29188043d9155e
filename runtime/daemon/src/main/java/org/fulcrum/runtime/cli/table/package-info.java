/** Tables whose columns and order the user can choose. */
@NullMarked
package org.fulcrum.runtime.cli.table;

import org.jspecify.annotations.NullMarked;
