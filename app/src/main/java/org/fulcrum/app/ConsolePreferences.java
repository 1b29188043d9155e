package org.fulcrum.app;

import java.util.List;
import java.util.prefs.Preferences;
import org.fulcrum.views.kit.Theme;

/**
 * Settings that the console stores between runs: the theme, the sizes of text and window, and the cluster joined last.
 */
public final class ConsolePreferences {
    private static final double WIDTH = 1280;
    private static final double HEIGHT = 820;

    private final Preferences store;

    /** Creates preferences that are saved in the given store. */
    public ConsolePreferences(Preferences store) {
        this.store = store;
    }

    /** Returns the preferences of the current user. */
    public static ConsolePreferences ofUser() {
        return new ConsolePreferences(Preferences.userNodeForPackage(ConsolePreferences.class));
    }

    /** Returns the theme chosen last; light by default. */
    public Theme theme() {
        return Theme.parse(store.get("theme", "light"));
    }

    /** Stores the chosen theme. */
    public void theme(Theme chosen) {
        store.put("theme", chosen.lowerCaseName());
    }

    /** Returns by how many steps the text is larger than that of the system; negative for smaller text. */
    public int textSteps() {
        return store.getInt("textSteps", 0);
    }

    /** Stores the size of the text. */
    public void textSteps(int steps) {
        store.putInt("textSteps", steps);
    }

    /** Returns the size that the window had when the console was last closed. */
    public WindowSize size() {
        return new WindowSize(store.getDouble("width", WIDTH), store.getDouble("height", HEIGHT));
    }

    /** Stores the size of the window. */
    public void size(WindowSize size) {
        store.putDouble("width", size.width());
        store.putDouble("height", size.height());
    }

    /** Returns whether the user has ever dragged something onto a node. */
    public boolean hasDragged() {
        return store.getBoolean("hasDragged", false);
    }

    /** Stores whether the user knows how to drag. */
    public void hasDragged(boolean has) {
        store.putBoolean("hasDragged", has);
    }

    /** Returns the seeds of the cluster joined last. */
    public List<String> seeds() {
        return ConsoleOptions.split(store.get("seeds", ""));
    }

    /** Returns the name of the cluster joined last; {@code fulcrum} by default. */
    public String cluster() {
        return store.get("cluster", "fulcrum");
    }

    /** Stores the name and the seeds of a cluster. */
    public void cluster(String name, List<String> seeds) {
        store.put("cluster", name);
        store.put("seeds", String.join(",", seeds));
    }
}
