/** Asks the nodes of a site about their jobs, and joins the reports. */
@NullMarked
package org.fulcrum.runtime.jobmanager.survey;

import org.jspecify.annotations.NullMarked;
