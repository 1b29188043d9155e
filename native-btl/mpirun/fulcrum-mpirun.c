/*
 * fulcrum-mpirun: starts mpirun with the settings that its MPI needs, so that Fulcrum can move the ranks. Variables
 * that already exist are not changed. Finally, this process becomes mpirun, or with --rank the program of one rank.
 */
#include "mpirun.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../self/output.h"

static const struct mpi *const mpis[] = {&open_mpi_4, &open_mpi_5, &mpich};

static const char *const run_flags[] = {"--best",     "--no-auto", "--other-clusters",
					"--portable", "--native",  "--or-else-run"};

static void usage(FILE *to)
{
	fputs("usage: fulcrum-mpirun [--best] [--no-auto] [--other-clusters] [--portable | --native] [--spread]\n"
	      "                      [--or-else-run] [--nodes LIST|N] [--mpi=NAME] [--settings]\n"
	      "                      [--protect TIME [--protect-except PATH]...]\n"
	      "                      MPIRUN-OPTIONS... PROG [ARGS...]\n"
	      "       fulcrum-mpirun --rank [FLAGS...] PROG [ARGS...]\n"
	      "Runs a job of Open MPI 4.1, Open MPI 5.0 or MPICH. Fulcrum can move each rank while the other\n"
	      "ranks continue to run.\n\n"
	      "  --best         start each rank on the node that is best for it now\n"
	      "  --spread       start the ranks by ssh on the nodes that are best now; these nodes become their\n"
	      "                 home nodes. By default, the home node is this node, unless you name hosts\n"
	      "  --nodes LIST|N start the ranks on these nodes, or on the N best, in a job network;\n"
	      "                 the job can then give up each of its nodes\n"
	      "  --protect TIME write a checkpoint at this interval; if one of its nodes dies, the job and its\n"
	      "                 files continue from the last one\n"
	      "  --protect-except PATH  leave this file or directory as it is at a restart\n"
	      "  --no-auto      move ranks only on request\n"
	      "  --other-clusters  let load balancing use other clusters\n"
	      "  --portable, --native\n"
	      "                 allow only instructions that all nodes support, or all instructions\n"
	      "  --or-else-run  run ranks even if no node manages them\n"
	      "  --mpi=NAME     openmpi4, openmpi5 or mpich; by default, `mpirun --version` decides\n"
	      "  --rank         run PROG as one rank of a job that another launcher starts, such as srun\n"
	      "  --settings     print the settings for the MPI and their reasons; run nothing\n"
	      "  --help, --version\n\n"
	      "All other arguments are passed to mpirun. Settings on its command line or in the environment\n"
	      "(OMPI_MCA_...) have priority. The variable FULCRUM_MPIRUN can contain the path of another mpirun.\n"
	      "Exit status: that of mpirun; 2 invalid arguments, 126 not executable or not supported,\n"
	      "127 not found.\n",
	      to);
}

static void print_setting(struct setting setting)
{
	const char *current = getenv(setting.name);

	printf("%s=%s\n    %s%s\n", setting.name, current == NULL ? setting.value : current, setting.reason,
	       current == NULL ? "" : " (set in the environment)");
}

static void set(struct setting setting)
{
	if (setenv(setting.name, setting.value, false) != 0)
		die(EXIT_FAILURE, "%s: %s", setting.name, strerror(errno));
}

static const struct mpi *mpi_named(const char *name)
{
	for (size_t i = 0; i < COUNT(mpis); i++) {
		if (strcmp(name, mpis[i]->name) == 0)
			return mpis[i];
	}
	die(EXIT_USAGE, "--mpi takes openmpi4, openmpi5 or mpich, not \"%s\"", name);
}

/* Handles an option of fulcrum-mpirun. Returns false for the first word that belongs to mpirun. */
static bool parse_option(const char *word, struct launch *launch, bool *only_print)
{
	for (size_t i = 0; i < COUNT(run_flags); i++) {
		if (strcmp(word, run_flags[i]) == 0) {
			add_word(&launch->run_flags, word);
			return true;
		}
	}
	if (strcmp(word, "--spread") == 0) {
		launch->spread = true;
	} else if (strcmp(word, "--rank") == 0) {
		launch->is_rank = true;
	} else if (strncmp(word, "--mpi=", strlen("--mpi=")) == 0) {
		launch->mpi = mpi_named(word + strlen("--mpi="));
	} else if (strcmp(word, "--settings") == 0) {
		*only_print = true;
	} else if (strcmp(word, "--help") == 0) {
		usage(stdout);
		exit(status_after_output(EXIT_SUCCESS));
	} else if (strcmp(word, "--version") == 0) {
		puts("fulcrum-mpirun " FULCRUM_VERSION);
		exit(status_after_output(EXIT_SUCCESS));
	} else {
		return false;
	}
	return true;
}

static _Noreturn void become(const struct words *command, const char *advice)
{
	execvp(command->at[0], command->at);
	int error = errno;

	die(error == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE, "%s: %s%s", command->at[0], strerror(error),
	     error == ENOENT ? advice : "");
}

static _Noreturn void become_mpirun(const struct launch *launch)
{
	struct words command = {0};

	add_word(&command, launch->mpirun);
	if (launch->mpi->add_arguments != NULL)
		launch->mpi->add_arguments(launch, &command);
	else
		add_words(&command, launch->arguments);
	become(&command, "; on Debian and Ubuntu: apt-get install openmpi-bin");
}

/* Like mpirun, also finds a program in the working directory, after the directories of PATH. */
static const char *find_program(const char *name)
{
	char *here = formatted("./%s", name);

	return search_path(name) == NULL && is_program(here) ? here : name;
}

static _Noreturn void become_rank(const struct launch *launch)
{
	struct words command = {0};

	/* The plugins of hwloc load X11 and OpenCL. Their hundred mappings would make each move slower. */
	set((struct setting){.name = "HWLOC_PLUGINS_PATH", .value = "/nonexistent"});
	add_word(&command, runner());
	add_words(&command, launch->run_flags.at);
	add_word(&command, "--");
	add_word(&command, find_program(launch->arguments[0]));
	add_words(&command, launch->arguments + 1);
	become(&command, "");
}

/* Takes an option of fulcrum-run that concerns the whole job, with its value. Returns the number of its words. */
static int take_job_option(char *const *words, struct words *job_options)
{
	static const char *const names[] = {"--nodes", "--protect", "--protect-except"};
	size_t length = strcspn(*words, "=");

	for (size_t i = 0; i < COUNT(names); i++) {
		bool has_value = words[0][length] == '=';

		if (strlen(names[i]) != length || strncmp(*words, names[i], length) != 0 || (!has_value && words[1] == NULL))
			continue;
		add_word(job_options, names[i]);
		add_word(job_options, has_value ? *words + length + 1 : words[1]);
		return has_value ? 1 : 2;
	}
	return 0;
}

/* Starts a job with a job network or with checkpoints, which runs this command again without these options. */
static _Noreturn void become_job(const struct launch *launch, const struct words *job_options)
{
	struct words command = {0};

	if (launch->spread || launch->is_rank || has_run_flag(launch, "--best") || has_run_flag(launch, "--or-else-run"))
		die(EXIT_USAGE, "--nodes and --protect exclude --spread, --rank, --best and --or-else-run");
	add_word(&command, runner());
	add_words(&command, launch->run_flags.at);
	add_words(&command, job_options->at);
	add_words(&command, (char *[]){"--", beside_this_program("fulcrum-mpirun"), NULL});
	if (launch->mpi != NULL)
		add_word(&command, formatted("--mpi=%s", launch->mpi->name));
	add_words(&command, launch->run_flags.at);
	add_words(&command, launch->arguments);
	become(&command, "");
}

int main(int argc, char **argv)
{
	const char *chosen = getenv("FULCRUM_MPIRUN");
	struct launch launch = {.mpirun = chosen == NULL || *chosen == '\0' ? "mpirun" : chosen, .version = ""};
	struct words job_options = {0};
	bool only_print = false;
	int taken = 1;

	for (; taken < argc; taken++) {
		int count = take_job_option(argv + taken, &job_options);

		if (count > 0)
			taken += count - 1;
		else if (!parse_option(argv[taken], &launch, &only_print))
			break;
	}
	launch.arguments = argv + taken;
	if (taken == argc && !only_print) {
		usage(stderr);
		return EXIT_USAGE;
	}
	if (job_options.count > 0 && !only_print)
		become_job(&launch, &job_options);
	if (launch.mpi == NULL)
		recognise_mpi(&launch);
	launch.mpi->handle_settings(&launch, only_print ? print_setting : set);
	if (only_print)
		return status_after_output(EXIT_SUCCESS);
	if (launch.is_rank)
		become_rank(&launch);
	use_plain_host_files(&launch);
	become_mpirun(&launch);
}
