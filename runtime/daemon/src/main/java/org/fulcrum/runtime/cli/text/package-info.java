/** The parts that all verbs share: their base class, tables, amounts and exit statuses. */
@NullMarked
package org.fulcrum.runtime.cli.text;

import org.jspecify.annotations.NullMarked;
