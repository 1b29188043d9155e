/** Pure rules that decide when an operation of a job is due. */
@NullMarked
package org.fulcrum.runtime.lifecycle.rules;

import org.jspecify.annotations.NullMarked;
