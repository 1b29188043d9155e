/*
 * fulcrum-mpirun: starts mpirun with the settings that Open MPI needs, so that Fulcrum can move the ranks.
 *
 * All settings are environment variables, because mpirun passes them to its daemons on other nodes. They never replace
 * settings of the caller: variables that already exist are not changed, and options on the command line have priority
 * in Open MPI. Finally, this process becomes mpirun.
 */
#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Exit statuses as in sh(1) and env(1). */
enum { EXIT_USAGE = 2, EXIT_CANNOT_EXECUTE = 126, EXIT_NOT_FOUND = 127 };

/* A setting and the reason for it. A rank cannot be moved with a mapping that it shares with other processes. */
struct setting {
	const char *name;
	const char *value;
	const char *reason;
};

static const struct setting profile[] = {
    {"OMPI_MCA_pml", "ob1", "sends messages through a BTL component"},
    {"OMPI_MCA_osc", "fulcrum,pt2pt", "uses messages for one-sided communication, not shared memory"},
    {"OMPI_MCA_mpi_yield_when_idle", "1", "lets waiting ranks leave the processor to other processes"},
    {"OMPI_MCA_hwloc_base_binding_policy", "none", "binds no rank to a processor, because ranks change nodes"},
    {"PMIX_MCA_gds", "hash", "sends job data to ranks by messages, not in a shared mapping"},
    {"OMPI_MCA_odls_base_num_threads", "0", "prevents a hang of Open MPI 4.1 when many ranks end at the same time"},
};

static const struct setting direct[] = {
    {"OMPI_MCA_btl", "dicom,self", "connects ranks directly on all nodes; uses no shared memory except that of dicom"},
};

/* For --or-else-run: ranks without a node have no mailboxes, so they need TCP. */
static const struct setting or_else[] = {
    {"OMPI_MCA_btl", "dicom,tcp,self", "connects ranks directly; uses TCP for ranks that no node manages"},
};

/*
 * Without --spread: all ranks start on this node, even if there are too many, and then move to nodes with free
 * capacity.
 */
static const struct setting at_home[] = {
    {"OMPI_MCA_ras_fulcrum_enable", "0", "starts ranks on this node, or on the hosts that you name"},
    {"OMPI_MCA_rmaps_base_oversubscribe", "1", "allows more ranks than processors here; they move to other nodes"},
};

static const struct setting spread[] = {
    {"OMPI_MCA_ras_fulcrum_enable", "1", "starts ranks on the nodes that are best now"},
};

static void print_error(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	fputs("fulcrum-mpirun: ", stderr);
	vfprintf(stderr, format, arguments);
	fputc('\n', stderr);
	va_end(arguments);
}

static void usage(FILE *to)
{
	fputs("usage: fulcrum-mpirun [--best] [--no-auto] [--other-clusters] [--portable | --native]\n"
	      "                      [--spread] [--or-else-run] [--settings] MPIRUN-OPTIONS... PROG [ARGS...]\n"
	      "Runs an Open MPI job. Fulcrum can move each rank while the other ranks continue to run.\n\n"
	      "  --best         start each rank on the node that is best for it now\n"
	      "  --spread       start the ranks by ssh on the nodes that are best now; these nodes become their\n"
	      "                 home nodes. By default, the home node is this node, unless you name hosts\n"
	      "  --no-auto      move ranks only on request\n"
	      "  --other-clusters  allow automatic moves to other sites\n"
	      "  --portable, --native\n"
	      "                 allow only instructions that all nodes support, or all instructions\n"
	      "  --or-else-run  run ranks even if no node manages them\n"
	      "  --settings     print the settings for Open MPI and their reasons; run nothing\n"
	      "  --help, --version\n\n"
	      "All other arguments are passed to mpirun. Settings on its command line or in the environment\n"
	      "(OMPI_MCA_...) have priority. The variable FULCRUM_MPIRUN can contain the path of another mpirun.\n"
	      "Exit status: that of mpirun; 2 invalid arguments, 126 not executable, 127 not found.\n",
	      to);
}

/* Returns the directory of this program without a slash at the end. Exits if the directory cannot be found. */
static const char *own_directory(void)
{
	static char path[PATH_MAX];
	ssize_t length = readlink("/proc/self/exe", path, sizeof(path) - 1);

	if (length <= 0) {
		print_error("cannot find the directory of this program: %s", strerror(errno));
		exit(EXIT_FAILURE);
	}
	path[length] = '\0';
	*strrchr(path, '/') = '\0';
	return path;
}

/* Returns the path of fulcrum-run, with which Fulcrum's Open MPI component starts each rank. */
static const char *runner(void)
{
	static char path[PATH_MAX];
	int length = snprintf(path, sizeof(path), "%s/fulcrum-run", own_directory());

	if (length >= (int)sizeof(path) || access(path, X_OK) != 0) {
		print_error("%s: %s", path, strerror(errno));
		exit(errno == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE);
	}
	return path;
}

/*
 * Returns the search path for Open MPI's components. Fulcrum's components are in a directory next to this program. This
 * directory is the last one, because Open MPI stops its search at a directory that does not exist. On other hosts, this
 * directory may not exist.
 */
static const char *component_path(void)
{
	static char path[PATH_MAX];
	char directory[PATH_MAX - 32];
	struct stat found;
	int length = snprintf(directory, sizeof(directory), "%s/openmpi", own_directory());

	if (length >= (int)sizeof(directory) || stat(directory, &found) != 0 || !S_ISDIR(found.st_mode)) {
		print_error("%s: the directory with Fulcrum's Open MPI components was not found", directory);
		exit(EXIT_NOT_FOUND);
	}
	snprintf(path, sizeof(path), "SYSTEM_DEFAULT:%s", directory);
	return path;
}

static void print_setting(const char *name, const char *value, const char *reason)
{
	const char *current = getenv(name);

	printf("%s=%s\n    %s%s\n", name, current == NULL ? value : current, reason,
	       current == NULL ? "" : " (set in the environment)");
}

static void set(const char *name, const char *value, const char *reason)
{
	(void)reason;
	if (setenv(name, value, false) != 0) {
		print_error("%s: %s", name, strerror(errno));
		exit(EXIT_FAILURE);
	}
}

/* An option, and the matching parameter of the component that starts the ranks. */
static struct flag {
	const char *word;
	const char *setting;
	bool given;
} flags[] = {
    {"--best", "OMPI_MCA_odls_fulcrum_best", false},
    {"--no-auto", "OMPI_MCA_odls_fulcrum_no_auto", false},
    {"--other-clusters", "OMPI_MCA_odls_fulcrum_other_clusters", false},
    {"--portable", "OMPI_MCA_odls_fulcrum_portable", false},
    {"--native", "OMPI_MCA_odls_fulcrum_native", false},
    {"--or-else-run", "OMPI_MCA_odls_fulcrum_or_else_run", false},
};

static struct flag *find_flag(const char *word)
{
	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
		if (strcmp(word, flags[i].word) == 0)
			return &flags[i];
	}
	return NULL;
}

struct options {
	bool spread;
	bool only_print;
};

typedef void (*setting_handler)(const char *name, const char *value, const char *reason);

static void handle_all(const struct setting *settings, size_t count, setting_handler handle)
{
	for (size_t i = 0; i < count; i++)
		handle(settings[i].name, settings[i].value, settings[i].reason);
}

static void handle_settings(const struct options *options, setting_handler handle)
{
	handle_all(profile, sizeof(profile) / sizeof(profile[0]), handle);
	if (find_flag("--or-else-run")->given)
		handle_all(or_else, sizeof(or_else) / sizeof(or_else[0]), handle);
	else
		handle_all(direct, sizeof(direct) / sizeof(direct[0]), handle);
	if (options->spread)
		handle_all(spread, sizeof(spread) / sizeof(spread[0]), handle);
	else
		handle_all(at_home, sizeof(at_home) / sizeof(at_home[0]), handle);
	handle("OMPI_MCA_mca_base_component_path", component_path(),
	       "finds the components of Open MPI, then those of Fulcrum");
	handle("OMPI_MCA_odls", "fulcrum,default", "reports an error for hosts without Fulcrum's component");
	handle("OMPI_MCA_odls_fulcrum_runner", runner(), "starts each rank so that Fulcrum manages it");
	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
		if (flags[i].given)
			handle(flags[i].setting, "1", "requested on the command line");
	}
}

/* Handles an option of fulcrum-mpirun. Returns false for the first word that belongs to mpirun. */
static bool parse_option(const char *word, struct options *options)
{
	struct flag *flag = find_flag(word);

	if (flag != NULL) {
		flag->given = true;
	} else if (strcmp(word, "--spread") == 0) {
		options->spread = true;
	} else if (strcmp(word, "--settings") == 0) {
		options->only_print = true;
	} else if (strcmp(word, "--help") == 0) {
		usage(stdout);
		exit(EXIT_SUCCESS);
	} else if (strcmp(word, "--version") == 0) {
		puts("fulcrum-mpirun " FULCRUM_VERSION);
		exit(EXIT_SUCCESS);
	} else {
		return false;
	}
	return true;
}

static int become_mpirun(char **words)
{
	const char *mpirun = getenv("FULCRUM_MPIRUN");

	if (mpirun == NULL || *mpirun == '\0')
		mpirun = "mpirun";
	words[0] = (char *)mpirun;
	execvp(mpirun, words);
	int error = errno;

	print_error("%s: %s%s", mpirun, strerror(error),
		    error == ENOENT ? "; on Debian and Ubuntu: apt-get install openmpi-bin" : "");
	return error == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE;
}

int main(int argc, char **argv)
{
	struct options options = {false, false};
	int taken = 1;

	while (taken < argc && parse_option(argv[taken], &options))
		taken++;
	if (options.only_print) {
		handle_settings(&options, print_setting);
		return EXIT_SUCCESS;
	}
	if (taken == argc) {
		usage(stderr);
		return EXIT_USAGE;
	}
	handle_settings(&options, set);
	return become_mpirun(argv + taken - 1);
}
