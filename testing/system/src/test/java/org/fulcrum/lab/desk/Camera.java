package org.fulcrum.lab.desk;

import java.awt.image.BufferedImage;
import java.awt.image.DataBufferInt;
import java.io.IOException;
import java.nio.file.Path;
import javafx.animation.Animation;
import javafx.animation.KeyFrame;
import javafx.animation.Timeline;
import javafx.geometry.Point2D;
import javafx.scene.Scene;
import javafx.scene.image.PixelFormat;
import javafx.scene.image.WritableImage;
import javafx.scene.robot.Robot;
import javafx.stage.Window;
import javafx.util.Duration;
import org.fulcrum.manual.Film;

/** Films the first window. Must be used on the JavaFX thread. */
final class Camera {
    /** Each frame takes CPU time from the nodes. */
    private static final Duration INTERVAL = Duration.millis(330);

    private final Film film = new Film();
    private final Timeline frames = new Timeline(new KeyFrame(INTERVAL, _ -> takeFrame()));

    void begin(String caption, double seconds) {
        film.begin(caption, seconds);
        takeFrame();
        frames.setCycleCount(Animation.INDEFINITE);
        frames.play();
    }

    private void takeFrame() {
        Scene scene = Window.getWindows().getFirst().getScene();
        WritableImage snapshot = scene.snapshot(null);
        BufferedImage picture =
                new BufferedImage((int) snapshot.getWidth(), (int) snapshot.getHeight(), BufferedImage.TYPE_INT_RGB);
        snapshot.getPixelReader()
                .getPixels(
                        0,
                        0,
                        picture.getWidth(),
                        picture.getHeight(),
                        PixelFormat.getIntArgbInstance(),
                        ((DataBufferInt) picture.getRaster().getDataBuffer()).getData(),
                        0,
                        picture.getWidth());
        Point2D pointer = scene.getRoot().screenToLocal(new Robot().getMousePosition());
        film.add(picture, (int) pointer.getX(), (int) pointer.getY());
    }

    void pause() {
        frames.stop();
    }

    Path write(Path file) throws IOException {
        film.write(file);
        return file;
    }
}
