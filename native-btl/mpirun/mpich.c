/*
 * The settings for MPICH and its launcher Hydra. The ranks use TCP, so the messages of a rank that is away pass through
 * its home node. Hydra has no setting for a program in front of each rank, so its command line is changed.
 */
#include "mpirun.h"

#include <stdlib.h>
#include <string.h>

static const char options_without_value[] =
	" genvnone genvall envnone envall l prepend-rank v verbose debug info version h help print-all-exitcodes"
	" enable-x disable-x enable-auto-cleanup disable-auto-cleanup dac enable-hostname-propagation"
	" disable-hostname-propagation enable-profile disable-profile pmi-port skip-launch-node topo-debug"
	" report-bindings hybrid-hosts profile ";

static const struct setting settings[] = {
	{"MPIR_CVAR_NOLOCAL", "1", "uses no shared memory between the ranks of a node"},
	{"UCX_TLS", "tcp,self", "lets an MPICH with UCX use only TCP"},
	{"FI_PROVIDER", "tcp", "lets an MPICH with libfabric use only TCP"},
};

/* The version contains the options with which MPICH was built, such as --with-device=ch4:ucx,ofi. */
static bool has_libfabric(const char *version)
{
	const char *device = strstr(version, "--with-device=ch4:");

	return device != NULL && strstr(formatted("%.*s", (int)strcspn(device, " '\n"), device), "ofi") != NULL;
}

static void handle_settings(const struct launch *launch, setting_handler handle)
{
	const char *others = getenv("LD_PRELOAD");

	handle_all(settings, COUNT(settings), handle);
	if (has_libfabric(launch->version))
		handle((struct setting){"MPIR_CVAR_CH4_NETMOD", "ofi", "prefers libfabric; jobs of MPICH 4.3 can stall with UCX over TCP"});
	if (!launch->is_rank)
		return;
	/* A profiler of the user must come first, so that its MPI_Finalize is called. */
	char *libraries = formatted("%s%s%s", others == NULL ? "" : others, others == NULL ? "" : ":",
				    beside_this_program("mpich-finalize.so"));

	unsetenv("LD_PRELOAD");
	handle((struct setting){"LD_PRELOAD", libraries, "prevents a hang of MPI_Finalize with UCX, and files in /dev/shm"});
}

/* Returns the number of words of the option that begins at this word. */
static size_t option_length(char *const *word)
{
	if (word[1] == NULL || is_option_in(*word, options_without_value))
		return 1;
	if (is_option_in(*word, " genv env ") && strchr(*word, '=') == NULL)
		return word[2] == NULL || strchr(word[1], '=') != NULL ? 2 : 3;
	return strchr(*word, '=') != NULL ? 1 : 2;
}

static void add_arguments(const struct launch *launch, struct words *command)
{
	struct words changed = {0};
	bool names_hosts = getenv("HYDRA_HOST_FILE") != NULL;
	char *hosts;

	for (char **word = launch->arguments; *word != NULL;) {
		if (is_option_in(*word, " configfile "))
			die(EXIT_USAGE, "with -configfile, write `fulcrum mpirun --rank` in front of each program in the "
					 "file, and start mpirun itself");
		if ((*word)[0] == '-') {
			names_hosts |= is_option_in(*word, " f hostfile machinefile machine host hosts hostlist ");
			for (size_t left = option_length(word); left > 0; left--)
				add_word(&changed, *word++);
			continue;
		}
		if (strcmp(*word, ":") != 0)
			add_rank_prefix(launch, &changed);
		while (*word != NULL && strcmp(*word, ":") != 0)
			add_word(&changed, *word++);
		if (*word != NULL)
			add_word(&changed, *word++);
	}
	if (launch->spread && !names_hosts && (hosts = best_hosts(launch)) != NULL) {
		add_word(command, "-hosts");
		add_word(command, hosts);
	}
	add_words(command, changed.at);
}

const struct mpi mpich = {"mpich", handle_settings, add_arguments};
