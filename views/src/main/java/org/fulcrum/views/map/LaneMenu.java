package org.fulcrum.views.map;

import java.util.List;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.map.cards.LaneHeader;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.SiteCommands;

/** Menu of another site's lane on the map. The D key detaches the site, and the A key attaches the site again. */
final class LaneMenu extends MapMenu<LaneHeader> {
    private final MapModel model;
    private final SiteCommands commands;

    LaneMenu(MapModel model, SiteCommands commands) {
        this.model = model;
        this.commands = commands;
    }

    @Override
    void addTo(LaneHeader header) {
        super.addTo(header);
        header.setAccessibleHelp("D detaches the site, A attaches the site again");
        header.setOnMousePressed(event -> header.requestFocus());
        header.menuButton().setOnAction(event -> showMenuBelow(header, header.menuButton()));
    }

    /** Returns whether the header belongs to another site. The local site cannot be detached. */
    @Override
    boolean hasMenu(LaneHeader header) {
        return !model.showsPast()
                && model.site(header.site()).filter(site -> !site.local()).isPresent();
    }

    private boolean attached(String site) {
        return model.site(site).map(SiteSnapshot::attached).orElse(true);
    }

    @Override
    List<MenuItem> items(LaneHeader header) {
        String site = header.site();
        boolean attached = attached(site);
        MenuItem detach = item(
                "site-detach", attached ? "Detach…" : "Show what is left…", KeyCode.D, () -> commands.detach(site));
        MenuItem attach = item("site-attach", "Attach again", KeyCode.A, () -> commands.attach(site));
        attach.setDisable(attached);
        return orders(model.access().refusalForPolicy(), List.of(detach, attach));
    }
}
