package org.fulcrum.app.gallery;

import javafx.application.Application;
import org.fulcrum.app.Main;

/**
 * Starts the gallery, which shows the console's controls with sample data. This class must not extend
 * {@link Application}: the Java launcher would then require JavaFX on the module path, but JavaFX is on the class path.
 */
public final class Gallery {
    private Gallery() {}

    /** Opens the gallery. {@link GalleryApp} lists the options. */
    public static void main(String[] args) {
        Main.quietToolkit();
        Application.launch(GalleryApp.class, args);
    }
}
