package org.fulcrum.views.map.model;

/** How much the map shows of each node. */
public enum Zoom {
    /** Tiles with the name, a colour for processors and a bar for memory. */
    SMALL_TILES,
    /** Tiles that also show figures. */
    LARGE_TILES,
    /** Cards with programs. */
    CARDS;

    /** Max number of nodes for which the map begins with cards. */
    public static final int MAX_CARDS = 24;

    private static final int MAX_LARGE_TILES = 120;

    /** Returns the zoom that suits a number of nodes. */
    static Zoom forNodes(int count) {
        if (count <= MAX_CARDS) {
            return CARDS;
        }
        return count <= MAX_LARGE_TILES ? LARGE_TILES : SMALL_TILES;
    }

    public Zoom nearer() {
        return this == SMALL_TILES ? LARGE_TILES : CARDS;
    }

    public Zoom farther() {
        return this == CARDS ? LARGE_TILES : SMALL_TILES;
    }
}
