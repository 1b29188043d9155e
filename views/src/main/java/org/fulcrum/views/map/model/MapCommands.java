package org.fulcrum.views.map.model;

import java.util.List;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeCommands;

/**
 * Commands that the map sends to the rest of the console.
 *
 * @param nodes commands in the menu of a node
 * @param sites commands in the menu of a site
 * @param showNode opens the screen of a node
 * @param chooseNode opens the list of nodes, from which the user chooses the target of programs
 * @param chooseHome does the same for the new home of several jobs
 * @param jobs commands for whole jobs
 */
public record MapCommands(
        NodeCommands nodes,
        SiteCommands sites,
        Consumer<String> showNode,
        Consumer<List<ProcessKey>> chooseNode,
        Consumer<List<JobEntry>> chooseHome,
        JobCommands jobs) {}
