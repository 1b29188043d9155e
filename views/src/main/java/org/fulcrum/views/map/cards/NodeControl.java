package org.fulcrum.views.map.cards;

/** A control on the map whose menu and keys are meant for one node. */
public interface NodeControl {

    /** Returns the name of the node; empty if no node is chosen. */
    String name();
}
