package org.fulcrum.app;

import javafx.scene.control.Label;
import org.fulcrum.views.kit.data.Formats;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Banner that appears while the console receives no news. Shows the age of the data. */
final class ConnectionBanner extends Label {
    private final NewsWatch news;

    ConnectionBanner(NewsWatch news) {
        super("", new FontIcon(Feather.WIFI_OFF));
        this.news = news;
        setId("connection-banner");
        getStyleClass().add("connection-banner");
        setMaxWidth(Double.MAX_VALUE);
        setMouseTransparent(true);
        update();
    }

    void update() {
        setVisible(news.isLost());
        if (isVisible()) {
            setText("No connection to the cluster. The data is "
                    + Formats.age(news.silence().toMillis()) + " old. Reconnecting…");
        }
    }
}
