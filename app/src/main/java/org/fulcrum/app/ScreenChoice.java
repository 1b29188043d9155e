package org.fulcrum.app;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javafx.scene.Node;
import javafx.scene.control.ContentDisplay;
import javafx.scene.control.ToggleButton;
import javafx.scene.layout.BorderPane;
import org.controlsfx.control.SegmentedButton;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.javafx.FontIcon;

/** Buttons that choose the visible screen. Passes snapshots to the visible screen only. */
final class ScreenChoice extends SegmentedButton {
    private final BorderPane container;
    private final Map<ScreenName, ToggleButton> buttons = new EnumMap<>(ScreenName.class);
    private Screen visible = cluster -> {};
    private @Nullable SnapshotIndex latest;

    /** Creates a choice without screens. The chosen screen will be shown in the centre of {@code place}. */
    ScreenChoice(BorderPane place) {
        this.container = place;
        setMinWidth(USE_PREF_SIZE);
        getToggleGroup().selectedToggleProperty().addListener((observed, before, now) -> {
            if (now == null && before != null) {
                before.setSelected(true);
            }
        });
    }

    /** Adds a screen. The first screen is shown immediately. The others are created when they are first chosen. */
    <V extends Node & Screen> Supplier<V> addScreen(ScreenName name, Supplier<V> factory) {
        List<V> created = new ArrayList<>();
        Supplier<V> view = () -> {
            if (created.isEmpty()) {
                created.add(factory.get());
            }
            return created.getFirst();
        };
        ToggleButton button = new ToggleButton(name.title, new FontIcon(name.icon));
        button.setId("screen-" + name.word());
        button.setTooltip(Controls.tooltip(name.title + " (Ctrl+" + name.key.getChar() + ")"));
        button.selectedProperty().subscribe(selected -> {
            if (selected) {
                container.setCenter(view.get());
                visible = view.get();
                Optional.ofNullable(latest).ifPresent(visible::show);
            }
        });
        buttons.put(name, button);
        getButtons().add(button);
        button.setSelected(buttons.size() == 1);
        return view;
    }

    void choose(ScreenName name) {
        Objects.requireNonNull(buttons.get(name)).setSelected(true);
    }

    void show(SnapshotIndex cluster) {
        latest = cluster;
        visible.show(cluster);
    }

    /** Leaves out the icons, so that the buttons fit into a narrow window. */
    void setCompact(boolean compact) {
        buttons.values()
                .forEach(button -> button.setContentDisplay(compact ? ContentDisplay.TEXT_ONLY : ContentDisplay.LEFT));
    }
}
