package org.fulcrum.views.map;

/** A control on the map whose menu and keys are meant for one node. */
interface NodeControl {

    /** Returns the name of the node; empty if no node is chosen. */
    String name();
}
