package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.KernelText;

/**
 * Decides whether a partition still admits a running job. {@code sbatch --test-only} cannot tell, because it ignores
 * most of these settings unless the site sets {@code EnforcePartLimits}.
 *
 * @param groups returns the names of the groups of the job's user
 */
public record PartitionAccess(
        SlurmController slurm, SlurmSettings settings, SlurmJob job, String user, Supplier<Set<String>> groups) {
    /** From this release on, an account in a partition's list includes its children. */
    private static final int RELEASE_WITH_ACCOUNT_TREES = 2302;

    /** Returns the setting that keeps the job out of a partition. Asks Slurm only if the settings alone do not tell. */
    public Optional<String> settingAgainst(SlurmPartition partition) throws IOException {
        for (String key : List.of(
                "AllowQos", "DenyQos", "AllowAccounts", "DenyAccounts", "AllowGroups", "MinNodes", "MaxNodes")) {
            String value = partition.get(key);
            if (!value.matches("|ALL") && excludes(key, value)) {
                return Optional.of(key + "=" + value);
            }
        }
        return Optional.empty();
    }

    private boolean excludes(String key, String value) throws IOException {
        String qos = job.owner().qos();
        int nodes = job.demands().nodeCount();
        return switch (key) {
            case "AllowQos" -> !qos.isEmpty() && !lists(value, List.of(qos));
            case "DenyQos" -> lists(value, List.of(qos));
            case "AllowAccounts" -> checksAccounts() && !listsAccount(value);
            case "DenyAccounts" -> checksAccounts() && listsAccount(value);
            case "AllowGroups" -> job.owner().uid() != 0 && !lists(value, groups.get());
            case "MinNodes" -> nodes < KernelText.number(value).orElse(nodes) && !qosHas("PartitionMinNodes");
            default -> nodes > KernelText.number(value).orElse(nodes) && !qosHas("PartitionMaxNodes");
        };
    }

    private boolean checksAccounts() {
        return settings.release() < RELEASE_WITH_ACCOUNT_TREES || settings.enforces("associations");
    }

    private boolean listsAccount(String list) throws IOException {
        String account = job.owner().account();
        return lists(list, List.of(account))
                || settings.release() >= RELEASE_WITH_ACCOUNT_TREES
                        && lists(
                                list,
                                AccountLimits.read(slurm, user, job.owner().uid())
                                        .withParents(account));
    }

    private boolean qosHas(String flag) throws IOException {
        String qos = job.owner().qos();
        return !qos.isEmpty()
                && settings.get("AccountingStorageType").endsWith("slurmdbd")
                && lists(slurm.run("sacctmgr", "-nP", "show", "qos", qos, "format=Flags"), List.of(flag));
    }

    private static boolean lists(String list, Collection<String> names) {
        return Stream.of(list.split(",")).anyMatch(entry -> names.stream().anyMatch(entry::equalsIgnoreCase));
    }
}
