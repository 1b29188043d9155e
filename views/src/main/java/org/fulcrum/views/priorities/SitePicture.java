package org.fulcrum.views.priorities;

import java.util.List;
import javafx.css.PseudoClass;
import javafx.geometry.Insets;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.layout.ColumnConstraints;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import javafx.scene.shape.Polygon;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.LaneText;

/**
 * Draws the local site, and beside it the other sites in the order of their priority. An arrow points from the site
 * that lends its nodes to the site whose programs use them. It grows with the lent CPUs.
 */
public final class SitePicture extends GridPane {
    private static final PseudoClass USED = PseudoClass.getPseudoClass("used");
    private static final double BOX_WIDTH = 210;
    private static final double MAX_THICKNESS = 12;

    private final SiteLending lending = new SiteLending();

    /** Creates an empty picture. */
    public SitePicture() {
        super(0, 14);
        setId("site-picture");
        setPadding(new Insets(0, 12, 0, 0));
        ColumnConstraints arrows = new ColumnConstraints();
        arrows.setHgrow(Priority.ALWAYS);
        getColumnConstraints().addAll(new ColumnConstraints(BOX_WIDTH), arrows, new ColumnConstraints(BOX_WIDTH));
    }

    /** Receives each snapshot, also while another screen is shown. */
    public void apply(SnapshotIndex cluster) {
        lending.apply(cluster);
    }

    void show(SnapshotIndex cluster) {
        List<SiteLending.Partner> partners = lending.partners(cluster);
        getChildren().clear();
        cluster.sites().stream()
                .filter(SiteSnapshot::local)
                .forEach(site ->
                        add(box(site, "local site; its programs come first"), 0, 0, 1, Math.max(1, partners.size())));
        for (int row = 0; row < partners.size(); row++) {
            SiteLending.Partner partner = partners.get(row);
            VBox arrows = new VBox(6, arrow(partner.borrowed(), true), arrow(partner.lent(), false));
            arrows.setAlignment(Pos.CENTER);
            add(arrows, 1, row);
            add(
                    box(
                            partner.site(),
                            LaneText.priority(partner.site()) + "; " + SiteMatrix.ownPriority(cluster, partner.site())),
                    2,
                    row);
        }
    }

    private static Node box(SiteSnapshot site, String priority) {
        LoadBar load = LoadBar.forLoad();
        load.show(LaneText.loadPerCpu(site));
        VBox box = new VBox(4, Controls.label("section-title", PlainText.of(site.name())));
        box.getChildren().add(text("priority-" + site.name(), "caption", priority));
        box.getChildren()
                .addAll(
                        load,
                        Controls.label(
                                "caption", LaneText.hasReport(site) ? LaneText.load(site) : LaneText.nodes(site)));
        box.getStyleClass().add("site-box");
        box.setAlignment(Pos.CENTER_LEFT);
        return box;
    }

    private static Node arrow(SiteLending.Loan loan, boolean pointsRight) {
        double thickness = loan.guests() == 0 ? 1 : Math.min(MAX_THICKNESS, 3 + 2 * Math.log1p(loan.cpus()));
        Region shaft = Controls.space();
        shaft.getStyleClass().add("shaft");
        shaft.setMinHeight(thickness);
        shaft.setMaxHeight(thickness);
        Polygon head = new Polygon(0, -4 - thickness, pointsRight ? 12 : -12, 0, 0, 4 + thickness);
        head.getStyleClass().add("head");
        HBox line = pointsRight ? new HBox(shaft, head) : new HBox(head, shaft);
        line.setAlignment(Pos.CENTER);
        String id = loan.lender() + "-" + loan.borrower();
        VBox arrow = new VBox(text("loan-" + id, "figure", loan.describe()), line);
        if (!loan.describePushes().isEmpty()) {
            arrow.getChildren().add(text("pushes-" + id, "screen-warning", loan.describePushes()));
        }
        arrow.setAlignment(Pos.CENTER);
        arrow.getStyleClass().add("loan");
        arrow.pseudoClassStateChanged(USED, loan.guests() > 0);
        return arrow;
    }

    private static Label text(String id, String styleClass, String text) {
        Label label = Controls.paragraph(id, styleClass);
        label.setText(PlainText.of(text));
        return label;
    }
}
