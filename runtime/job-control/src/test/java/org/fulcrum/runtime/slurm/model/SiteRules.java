package org.fulcrum.runtime.slurm.model;

/**
 * The limits and the maintenance of a site. Each value is 0 if the site has none. Root has no limits.
 *
 * @param maintenanceSeconds the start of a reservation of all nodes that lasts for a day, since 1970
 */
public record SiteRules(int maxRunningPerUser, int maxSubmittedPerUser, long maintenanceSeconds) {
    static final SiteRules NONE = new SiteRules(0, 0, 0);

    boolean hasAccounting() {
        return maxRunningPerUser != 0 || maxSubmittedPerUser != 0;
    }

    long endOfMaintenance() {
        return maintenanceSeconds + 24 * 3600;
    }

    /** Returns whether a job that starts now would still run during the maintenance. */
    boolean meetsMaintenance(long nowSeconds, long minutes) {
        return maintenanceSeconds != 0
                && nowSeconds < endOfMaintenance()
                && (minutes == 0 || nowSeconds + 60 * minutes > maintenanceSeconds);
    }
}
