/*
 * The settings for Open MPI. All are environment variables, because mpirun passes them to its daemons on other nodes.
 * Options on the command line of mpirun have priority. A rank cannot be moved with a mapping that it shares with other
 * processes.
 */
#include "mpirun.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define COMPONENT_PATH "OMPI_MCA_mca_base_component_path"
#define NO_SHARED_TOPOLOGY "PMIX_MCA_pmix_hwloc_hole_kind"

static const char job_data_reason[] = "sends job data to ranks by messages, not in a shared mapping";

static const struct setting common[] = {
	{"OMPI_MCA_pml", "ob1", "sends messages through a BTL component"},
	{"OMPI_MCA_mpi_yield_when_idle", "1", "lets waiting ranks leave the CPU to other processes"},
	{"PMIX_MCA_gds", "hash", job_data_reason},
};

static const char windows_reason[] = "uses messages for all windows, except those of MPI_Win_allocate_shared";
static const char binding_reason[] = "binds no rank to a CPU, because ranks change nodes";
static const char crowding_reason[] = "allows more ranks than CPUs here; they move to other nodes";

/*
 * Returns the search path for components. The directory of Fulcrum's components is the last one, because Open MPI
 * stops its search at a directory that does not exist. On other hosts, this directory may not exist.
 * A path from the environment is extended: the mpirun of Debian 13 sets one for every rank.
 */
static char *component_path(const char *name)
{
	char *directory = beside_this_program(name);
	const char *others = getenv(COMPONENT_PATH);
	struct stat found;

	if (stat(directory, &found) != 0 || !S_ISDIR(found.st_mode))
		die(EXIT_NOT_FOUND, "%s: the directory with Fulcrum's Open MPI components was not found%s",
		     directory, strcmp(name, "openmpi5") == 0 ? "; in a checkout, run packaging/openmpi5.sh" : "");
	if (others == NULL || others[0] == '\0')
		others = "SYSTEM_DEFAULT";
	if (strstr(formatted(":%s:", others), formatted(":%s:", directory)) != NULL)
		return formatted("%s", others);
	return formatted("%s:%s", others, directory);
}

static void handle_common(const struct launch *launch, const char *components, setting_handler handle)
{
	const char *path = component_path(components);

	handle_all(common, COUNT(common), handle);
	/* Ranks without a node have no mailboxes. */
	if (getenv("FULCRUM_PARTS_PROTECTED") != NULL)
		handle((struct setting){"OMPI_MCA_btl", "tcp,self", "uses TCP, whose messages a checkpoint of several nodes contains"});
	else if (has_run_flag(launch, "--or-else-run"))
		handle((struct setting){"OMPI_MCA_btl", "dicom,tcp,self",
					"connects ranks directly; uses TCP for ranks that no node manages"});
	else
		handle((struct setting){"OMPI_MCA_btl", "dicom,self",
					"connects ranks directly on all nodes; uses no shared memory except that of dicom"});
	unsetenv(COMPONENT_PATH);
	handle((struct setting){COMPONENT_PATH, path, "finds the components of Open MPI, then those of Fulcrum"});
}

/* Returns the parameter of the component odls_fulcrum for a flag of fulcrum-run. */
static char *parameter_for(const char *flag)
{
	char *name = formatted("OMPI_MCA_odls_fulcrum_%s", flag + strlen("--"));

	for (char *dash = name; (dash = strchr(dash, '-')) != NULL;)
		*dash = '_';
	return name;
}

static void handle_version_4(const struct launch *launch, setting_handler handle)
{
	handle_common(launch, "openmpi", handle);
	handle((struct setting){"OMPI_MCA_osc", "fulcrum,pt2pt,sm", windows_reason});
	if (launch->is_rank)
		return;
	handle((struct setting){"OMPI_MCA_hwloc_base_binding_policy", "none", binding_reason});
	handle((struct setting){"OMPI_MCA_odls_base_num_threads", "0",
				"prevents a hang of Open MPI 4.1 when many ranks end at the same time"});
	if (launch->spread) {
		handle((struct setting){"OMPI_MCA_ras_fulcrum_enable", "1", "starts ranks on the nodes that are best now"});
	} else {
		handle((struct setting){"OMPI_MCA_ras_fulcrum_enable", "0",
					"starts ranks on this node, or on the hosts that you name"});
		handle((struct setting){"OMPI_MCA_rmaps_base_oversubscribe", "1", crowding_reason});
	}
	handle((struct setting){"OMPI_MCA_odls", "fulcrum,default", "reports an error for hosts without Fulcrum's component"});
	handle((struct setting){"OMPI_MCA_odls_fulcrum_runner", runner(), "starts each rank so that Fulcrum manages it"});
	for (size_t i = 0; i < launch->run_flags.count; i++)
		handle((struct setting){parameter_for(launch->run_flags.at[i]), "1", "requested on the command line"});
}

/* Returns the command that starts a rank, as one text. Open MPI 5 splits it at blanks. */
static char *exec_agent(const struct launch *launch)
{
	struct words prefix = {0};
	char *agent;

	add_rank_prefix(launch, &prefix);
	agent = prefix.at[0];
	if (strchr(agent, ' ') != NULL)
		die(EXIT_CANNOT_EXECUTE, "%s: Open MPI 5 cannot use a path with a blank", agent);
	for (size_t i = 1; i < prefix.count; i++)
		agent = formatted("%s %s", agent, prefix.at[i]);
	return agent;
}

/* Returns the command that starts a daemon. Daemons ignore the setting for hwloc if it is on their command line. */
static char *launch_agent(const struct launch *launch)
{
	const char *mpirun = search_path(launch->mpirun);
	const char *daemon = mpirun == NULL ? "" : formatted("%.*s/prted", (int)(strrchr(mpirun, '/') - mpirun), mpirun);

	return formatted("env " NO_SHARED_TOPOLOGY "=none %s", daemon[0] == '/' && is_program(daemon) ? daemon : "prted");
}

static void handle_version_5(const struct launch *launch, setting_handler handle)
{
	if (launch->is_rank) {
		handle_common(launch, "openmpi5", handle);
		handle((struct setting){"OMPI_MCA_osc", "fulcrum,sm", windows_reason});
		return;
	}
	component_path("openmpi5"); /* one error now is better than one per rank */
	handle((struct setting){"PMIX_MCA_gds", "hash", job_data_reason});
	handle((struct setting){NO_SHARED_TOPOLOGY, "none", "shares no mapping with the topology of the machine"});
	handle((struct setting){"PRTE_MCA_prte_launch_agent", launch_agent(launch), "does the same on other hosts"});
	handle((struct setting){"PRTE_MCA_hwloc_default_binding_policy", "none", binding_reason});
	handle((struct setting){"PRTE_MCA_odls_base_exec_agent", exec_agent(launch),
				"starts each rank so that Fulcrum manages it; --rank --settings shows its settings"});
	/* The default mapping by cores would put all ranks on the first host. */
	if (!launch->spread)
		handle((struct setting){"PRTE_MCA_rmaps_default_mapping_policy", "slot:oversubscribe", crowding_reason});
}

static void add_arguments_5(const struct launch *launch, struct words *command)
{
	bool names_hosts = false;
	char *hosts;

	for (char **word = launch->arguments; *word != NULL; word++)
		names_hosts |= is_option_in(*word, " H host hostfile machinefile default-hostfile rankfile app ");
	if (launch->spread && !names_hosts && (hosts = best_hosts(launch)) != NULL) {
		add_word(command, "--host");
		add_word(command, hosts);
	}
	add_words(command, launch->arguments);
}

const struct mpi open_mpi_4 = {"openmpi4", handle_version_4, NULL};
const struct mpi open_mpi_5 = {"openmpi5", handle_version_5, add_arguments_5};
