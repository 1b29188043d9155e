package org.fulcrum.views.sites;

import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.Formats;

/** Texts of the detach pane. */
final class DetachText {
    private DetachText() {}

    /** Returns the heading of the pane. */
    static String title(DetachStage stage, String site) {
        return stage == DetachStage.CONFIRMING ? "Detach site " + site : "Site " + site;
    }

    /**
     * Returns which processes would move home if the site were detached. For a detached site, returns how many are not
     * home yet.
     */
    static String headline(DetachModel model, String site) {
        int localCount =
                model.siteSnapshot().map(SiteSnapshot::localProcessesThere).orElse(0);
        int guestCount = model.siteSnapshot().map(SiteSnapshot::guestsHere).orElse(0);
        return switch (model.stage()) {
            case CONFIRMING -> preview(localCount, guestCount, site);
            case DETACHING ->
                "%s of %s not home yet: %s, %s."
                        .formatted(
                                Formats.count(model.progress().remaining()),
                                Formats.quantity(model.progress().total(), "program", "programs"),
                                localProcesses(localCount, site),
                                guests(guestCount, site));
            case DETACHED ->
                "No local program runs at %s any more, and no guest from %s runs here.".formatted(site, site);
            case ABSENT -> "No information about site %s is available now.".formatted(site);
        };
    }

    private static String preview(int localCount, int guestCount, String site) {
        if (localCount == 0 && guestCount == 0) {
            return "No local program runs at %s now, and no guest from %s runs here.".formatted(site, site);
        }
        if (guestCount == 0) {
            return localProcesses(localCount, site) + " will move home.";
        }
        if (localCount == 0) {
            return guests(guestCount, site) + " will move home.";
        }
        return localProcesses(localCount, site) + " and " + guests(guestCount, site) + " will move home.";
    }

    private static String localProcesses(int count, String site) {
        return Formats.quantity(count, "local program", "local programs") + " at " + site;
    }

    private static String guests(int count, String site) {
        return Formats.quantity(count, "guest") + " from " + site;
    }

    /** Returns an additional explanation; empty if none is needed. */
    static String note(DetachModel model, String site) {
        return switch (model.stage()) {
            case CONFIRMING ->
                ("No program can then move between the sites until %s is attached again. The order applies to all nodes"
                                + " of %s within seconds, also after restarts. %s does not have to agree.")
                        .formatted(site, model.localSite(), site);
            case DETACHING ->
                "Programs can move between the sites only to return home. This continues when the pane is closed.";
            case DETACHED -> "No program can move between the sites until %s is attached again.".formatted(site);
            case ABSENT -> "";
        };
    }

    /** Returns the text of the notice about a successful order. */
    static String success(String site, SiteOrder order) {
        return switch (order) {
            case DETACH -> "Site " + site + " is detached.";
            case ATTACH -> "Site " + site + " is attached again. Programs can move between the sites.";
        };
    }

    /** Returns the text of the notice about a failed order. */
    static String failure(String site, SiteOrder order, String why) {
        return "Site " + site + " is not "
                + switch (order) {
                    case DETACH -> "detached: ";
                    case ATTACH -> "attached again: ";
                }
                + why;
    }
}
