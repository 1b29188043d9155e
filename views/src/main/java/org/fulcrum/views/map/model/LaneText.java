package org.fulcrum.views.map.model;

import java.util.Locale;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.Formats;

/** Texts about a site, for the header of its lane and for screen readers. */
public final class LaneText {
    private LaneText() {}

    /** Returns the priority of the site's processes on local nodes. */
    public static String priority(SiteSnapshot site) {
        return site.local()
                ? "local site"
                : site.priority()
                        .map(rank -> "its guests have priority " + rank + " here")
                        .orElse("no partner");
    }

    /** Returns the number of the site's nodes and processors, as far as they are known. */
    public static String nodes(SiteSnapshot site) {
        return hasReport(site)
                ? Formats.quantity(site.nodes(), "node") + ", " + Formats.processors(site.cpuCount(), 0)
                : "no information yet";
    }

    /** Returns whether any information about the site has arrived. */
    public static boolean hasReport(SiteSnapshot site) {
        return site.ageMillis() >= 0;
    }

    /** Returns how many processors the site's processes could use now, and how many the site has. */
    public static String load(SiteSnapshot site) {
        return String.format(Locale.ROOT, "%.2f of %s wanted", site.demand(), Formats.processors(site.cpuCount(), 0));
    }

    /** Returns how many processors the site's processes could use now, divided by the number that the site has. */
    public static double loadPerCpu(SiteSnapshot site) {
        return site.cpuCount() <= 0 ? 0 : site.demand() / site.cpuCount();
    }

    /** Returns the used and the total memory of the site's nodes. */
    public static String memory(SiteSnapshot site) {
        return Formats.bytesOf(site.memoryTotalBytes() - site.memoryAvailableBytes(), site.memoryTotalBytes());
    }

    /** Returns the used part of the site's memory, 0 to 1. */
    public static double memoryUsed(SiteSnapshot site) {
        return site.memoryTotalBytes() <= 0 ? 0 : 1 - (double) site.memoryAvailableBytes() / site.memoryTotalBytes();
    }

    /**
     * Returns how many guests from the site run on local nodes, and how many local processes run at the site. Empty for
     * the local site.
     */
    public static String exchangedProcesses(SiteSnapshot site) {
        return site.local()
                ? ""
                : "%s here, %s there"
                        .formatted(
                                Formats.quantity(site.guestsHere(), "guest"),
                                Formats.quantity(site.localProcessesThere(), "local program"));
    }

    /** Returns how the configurations of local nodes disagree about the site; empty if they agree. */
    public static String conflict(SiteSnapshot site) {
        return site.conflict().map(text -> "Local nodes disagree: " + text).orElse("");
    }

    /** Returns one sentence for screen readers. */
    public static String accessible(SiteSnapshot site) {
        String attachment = site.local()
                ? ""
                : ", " + Formats.attachment(site.attached(), site.guestsHere() + site.localProcessesThere());
        String figures = hasReport(site) ? ", load " + load(site) + ", memory " + memory(site) : "";
        String away = site.local() ? "" : ", " + exchangedProcesses(site);
        return "site %s, %s%s, %s%s%s".formatted(site.name(), priority(site), attachment, nodes(site), figures, away);
    }
}
