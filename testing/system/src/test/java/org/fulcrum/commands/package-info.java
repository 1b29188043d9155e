/** Tests the command line as administrators and their scripts use it. */
@NullMarked
package org.fulcrum.commands;

import org.jspecify.annotations.NullMarked;
