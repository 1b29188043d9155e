package org.fulcrum.views.map.cards;

import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.geometry.VPos;
import javafx.scene.AccessibleRole;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.FlowPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.AgeLabel;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.SiteBadge;
import org.fulcrum.views.map.model.LaneText;
import org.fulcrum.views.map.model.MapLane;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Header of a site's lane, the part of the map for this site. Shows the site's name and priority, whether the site is
 * attached, its load and memory, and the age of this information.
 */
public final class LaneHeader extends VBox {
    private static final PseudoClass OWN = PseudoClass.getPseudoClass("own");
    private static final double BAR_WIDTH = 120;
    private static final double TITLE_HEIGHT = 24;

    private final String site;
    private final FontIcon icon = new FontIcon(Feather.GLOBE);
    private final Label priority = Controls.label("caption");
    private final SiteBadge badge = new SiteBadge();
    private final AgeLabel age = new AgeLabel();
    private final Button menuButton = new Button(null, new FontIcon(Feather.MORE_HORIZONTAL));
    private final Label nodes = Controls.label("caption");
    private final LoadBar load = LoadBar.forLoad();
    private final Label loadFigure = Controls.label("figure");
    private final LoadBar memory = LoadBar.forFraction();
    private final Label memoryFigure = Controls.label("figure");
    private final HBox loadBox = labelledBar("Load", load, loadFigure);
    private final HBox memoryBox = labelledBar("Memory", memory, memoryFigure);
    private final FlowPane figures;
    private final Tooltip summary = Controls.tooltip("");
    private final SiteFlow flow;
    private final Label conflict = new Label("", new FontIcon(Feather.ALERT_TRIANGLE));
    private long ageMillis;

    public LaneHeader(String site) {
        super(6);
        this.site = site;
        getStyleClass().add("lane-header");
        setId(id(site));
        setAccessibleRole(AccessibleRole.NODE);
        icon.getStyleClass().add("lane-icon");
        flow = new SiteFlow(site);
        conflict.getStyleClass().add("lane-conflict");
        conflict.setWrapText(true);
        Controls.collapseWhenHidden(conflict);
        figures = figures();
        Controls.collapseWhenHidden(figures);
        Tooltip.install(this, summary);
        getChildren().addAll(title(), figures, conflict);
    }

    /** Returns the ID of the header of a site's lane, for stylesheets and tests. */
    static String id(String site) {
        return "lane-" + site;
    }

    private HBox title() {
        Label name = Controls.label("lane-name", site);
        menuButton.getStyleClass().addAll("button-icon", "flat", "lane-more");
        menuButton.setAccessibleText("menu of site " + site);
        // The Tab key skips this button, because keyboard users open the menu from the header itself.
        menuButton.setFocusTraversable(false);
        Controls.collapseWhenHidden(menuButton, age);
        HBox title = new HBox(10, icon, name, priority, badge, flow, Controls.space(), age, menuButton);
        title.setAlignment(Pos.CENTER_LEFT);
        title.setMinHeight(TITLE_HEIGHT);
        title.setPrefHeight(TITLE_HEIGHT);
        return title;
    }

    /** Creates the row of figures, which continues on the next line if the window is narrow. */
    private FlowPane figures() {
        FlowPane row = new FlowPane(26, 4, nodes, loadBox, memoryBox);
        row.setRowValignment(VPos.CENTER);
        Controls.collapseWhenHidden(nodes, loadBox, memoryBox, flow);
        return row;
    }

    private static HBox labelledBar(String name, LoadBar bar, Label figure) {
        bar.setPrefWidth(BAR_WIDTH);
        HBox box = new HBox(8, Controls.label("caption", name), bar, figure);
        box.setAlignment(Pos.CENTER_LEFT);
        return box;
    }

    /** Shows the latest information about the site. A short header has its figures only in the tooltip. */
    void show(SiteSnapshot latest, MapLane lane, boolean isShort) {
        figures.setVisible(!isShort);
        summary.setText(LaneText.accessible(latest));
        icon.setIconCode(latest.local() ? Feather.HOME : Feather.GLOBE);
        priority.setText(LaneText.priority(latest));
        badge.show(latest);
        menuButton.setVisible(!latest.local());
        // The header of the local site has no menu, so the Tab key skips it.
        setFocusTraversable(!latest.local());
        nodes.setText(LaneText.nodes(latest));
        load.show(LaneText.loadPerCpu(latest));
        loadFigure.setText(LaneText.load(latest));
        memory.show(LaneText.memoryUsed(latest));
        memoryFigure.setText(LaneText.memory(latest));
        loadBox.setVisible(LaneText.hasReport(latest));
        memoryBox.setVisible(LaneText.hasReport(latest));
        age.setVisible(LaneText.hasReport(latest));
        flow.show(latest, lane.arriving(), lane.leaving());
        flow.setVisible(!latest.local());
        conflict.setText(LaneText.conflict(latest));
        conflict.setVisible(latest.conflict().isPresent());
        ageMillis = latest.ageMillis();
        pseudoClassStateChanged(OWN, latest.local());
        setAccessibleText(LaneText.accessible(latest));
    }

    /** Updates the shown age: the age in the snapshot plus the time since the snapshot. */
    void updateAge(long sinceSnapshotMillis) {
        age.show(ageMillis + Math.max(0, sinceSnapshotMillis));
    }

    /** Returns the name of the site. */
    public String site() {
        return site;
    }

    /** Returns the button that opens the menu, for example for a mouse without a right button. */
    public Button menuButton() {
        return menuButton;
    }
}
