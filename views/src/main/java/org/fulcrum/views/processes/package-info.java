/**
 * Screen with a table of all programs, commands for the selected programs, and a diagnosis of one program.
 *
 * <p>{@link org.fulcrum.views.processes.ProgramListing} filters and sorts off the JavaFX thread.
 * {@link org.fulcrum.views.processes.SpeedDiagnosis} explains why a program is slow. Both do not use JavaFX. All other
 * classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.processes;

import org.jspecify.annotations.NullMarked;
