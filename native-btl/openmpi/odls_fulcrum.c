/*
 * The ODLS component `fulcrum` of Open MPI 4.1, which starts the local processes of a job. The component changes the
 * arguments of each process, so that Fulcrum starts the program (paper, section "Integration with Open MPI").
 *
 * This component uses the functions of Open MPI's own component `default`, with one additional step. `default` first
 * creates the list of processes, and later starts them in an event (ORTE_ACTIVATE_LOCAL_LAUNCH). Between these two
 * steps, this component puts fulcrum-run in front of each program.
 */
#define _GNU_SOURCE
#include "orte_config.h"

#include <dlfcn.h>
#include <limits.h>
#include <unistd.h>

#include "opal/mca/base/base.h"
#include "opal/util/argv.h"
#include "opal/util/opal_environ.h"
#include "opal/util/output.h"
#include "orte/constants.h"
#include "orte/mca/odls/base/base.h"
#include "orte/mca/odls/odls.h"
#include "orte/mca/schizo/schizo.h"
#include "orte/runtime/orte_globals.h"
#include "orte/util/attr.h"
#include "orte/util/context_fns.h"

/* Higher than the priorities of all Open MPI components, which are at most 10. */
#define DEFAULT_PRIORITY 100

static char *runner = NULL;
static int priority = DEFAULT_PRIORITY;

/* Options of fulcrum-run. Each option has a parameter of the same name, with '_' instead of '-'. */
static struct flag {
	const char *name;
	const char *word;
	const char *help;
	bool given;
} flags[] = {
	{"no_auto", "--no-auto", "Move ranks only on request", false},
	{"other_clusters", "--other-clusters", "Allow automatic migrations of ranks to other sites", false},
	{"best", "--best", "Start each rank on the node that is best for it at that time", false},
	{"portable", "--portable", "Allow only instructions that all nodes support", false},
	{"native", "--native", "Allow all instructions of the CPU on which a rank starts", false},
	{"or_else_run", "--or-else-run", "Run ranks even if no node manages them", false},
};
enum { FLAGS = sizeof(flags) / sizeof(flags[0]) };

static orte_odls_base_module_t default_module;

static const char *base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

/*
 * Returns true if a program is fulcrum-run. Compares only the file name, because the user may have another copy of
 * fulcrum-run.
 */
static bool is_runner(const char *program)
{
	return strcmp(base_name(program), base_name(runner)) == 0;
}

/* Searches for the program in the directories of `mpirun --path`, and then in the PATH that the program will have. */
static int check_program(orte_app_context_t *app)
{
	const char *first = NULL, *path = "";
	char **searched = NULL;
	char *both;
	int rc;

	for (char **at = app->env; *at != NULL; at++) {
		if (strncmp(*at, "OMPI_exec_path=", 15) == 0)
			first = *at + 15;
		else if (strncmp(*at, "PATH=", 5) == 0)
			path = *at + 5;
	}
	if (first == NULL)
		return orte_util_check_context_app(app, app->env);
	if (asprintf(&both, "%s:%s", first, path) < 0)
		return ORTE_ERR_OUT_OF_RESOURCE;
	opal_setenv("PATH", both, true, &searched);
	free(both);
	rc = orte_util_check_context_app(app, searched);
	opal_argv_free(searched);
	return rc;
}

/*
 * Finds the program and stores its path in app->app. Uses the same steps as orte_odls_base_default_launch_local, which
 * will later find fulcrum-run instead of the program. fulcrum-run itself uses execvp(3), which searches neither the
 * working directory nor the directories of --path. Returns false if there is no such program. Then nothing is changed,
 * and Open MPI reports the error.
 */
static bool find_program(orte_job_t *job, orte_app_context_t *app)
{
	char **environment = opal_argv_copy(app->env);
	char here[PATH_MAX];
	bool found;

	if (getcwd(here, sizeof(here)) == NULL)
		here[0] = '\0';
	found = orte_schizo.setup_fork(job, app) == ORTE_SUCCESS &&
		(orte_get_attribute(&app->attributes, ORTE_APP_SSNDIR_CWD, NULL, OPAL_BOOL) ||
		 orte_util_check_context_cwd(app, true) == ORTE_SUCCESS) &&
		check_program(app) == ORTE_SUCCESS;
	if (here[0] != '\0' && chdir(here) != 0)
		opal_output(0, "odls:fulcrum: cannot return to the working directory %s", here);
	/*
	 * Restores the old environment. Open MPI changes it again before the fork, and PATH would otherwise get the
	 * same prefix twice.
	 */
	opal_argv_free(app->env);
	app->env = environment;
	return found;
}

static void put_runner_in_front(orte_app_context_t *app)
{
	char **argv = NULL;

	opal_argv_append_nosize(&argv, runner);
	for (int i = 0; i < FLAGS; i++) {
		if (flags[i].given)
			opal_argv_append_nosize(&argv, flags[i].word);
	}
	opal_argv_append_nosize(&argv, "--");
	opal_argv_append_nosize(&argv, app->app);
	for (char **at = app->argv; at != NULL && at[0] != NULL && at[1] != NULL; at++)
		opal_argv_append_nosize(&argv, at[1]);
	opal_argv_free(app->argv);
	app->argv = argv;
	free(app->app);
	app->app = strdup(runner);
	/*
	 * hwloc's plugins load X11 and OpenCL. This creates about a hundred memory mappings, which would make each move
	 * slower.
	 */
	opal_setenv("HWLOC_PLUGINS_PATH", "/nonexistent", false, &app->env);
	/*
	 * MPI_Comm_spawn does not pass on the variables of `mpirun -x`. Without this variable, a rank maps a shared
	 * file for writing and cannot be moved.
	 */
	opal_setenv("PMIX_MCA_gds", "hash", false, &app->env);
}

static void wrap(orte_job_t *job, orte_app_context_t *app)
{
	if (is_runner(app->app))
		return;
	/*
	 * raw_link_local_files searches for preloaded files by the name of the program. With fulcrum-run in front, it
	 * would not find them.
	 */
	if (orte_get_attribute(&app->attributes, ORTE_APP_PRELOAD_BIN, NULL, OPAL_BOOL)) {
		opal_output(0, "odls:fulcrum: Fulcrum cannot manage %s, because the program was preloaded", app->app);
		return;
	}
	if (find_program(job, app) && !is_runner(app->app))
		put_runner_in_front(app);
}

/* Returns true if the process will be started. This is the same rule as in orte_odls_base_default_launch_local. */
static bool awaits_fork(const orte_proc_t *child)
{
	return !ORTE_FLAG_TEST(child, ORTE_PROC_FLAG_ALIVE) &&
	       (child->state == ORTE_PROC_STATE_INIT || child->state == ORTE_PROC_STATE_RESTART);
}

static int launch(opal_buffer_t *data)
{
	int rc = default_module.launch_local_procs(data);

	for (int i = 0; rc == ORTE_SUCCESS && i < orte_local_children->size; i++) {
		orte_proc_t *child = opal_pointer_array_get_item(orte_local_children, i);
		orte_job_t *job;
		orte_app_context_t *app;

		if (child == NULL || !awaits_fork(child))
			continue;
		job = orte_get_job_data_object(child->name.jobid);
		if (job == NULL || ORTE_FLAG_TEST(job, ORTE_JOB_FLAG_DEBUGGER_DAEMON))
			continue;
		app = opal_pointer_array_get_item(job->apps, (int)child->app_idx);
		if (app != NULL)
			wrap(job, app);
	}
	return rc;
}

static mca_base_component_t *find_default_component(void)
{
	mca_base_component_list_item_t *item;

	OPAL_LIST_FOREACH(item, &orte_odls_base_framework.framework_components, mca_base_component_list_item_t) {
		if (strcmp(item->cli_component->mca_component_name, "default") == 0)
			return (mca_base_component_t *)item->cli_component;
	}
	return NULL;
}

/*
 * Keeps the component `default` in memory, because its functions are still used. Otherwise mca_base_select unloads all
 * components that were not selected.
 */
static bool keep_loaded(const orte_odls_base_module_t *borrowed)
{
	Dl_info where;

	return dladdr((void *)borrowed->launch_local_procs, &where) != 0 &&
	       dlopen(where.dli_fname, RTLD_NOW | RTLD_NODELETE) != NULL;
}

static bool load_default_module(void)
{
	mca_base_component_t *component = find_default_component();
	mca_base_module_t *borrowed = NULL;
	int its_priority;

	if (component == NULL || component->mca_query_component(&borrowed, &its_priority) != ORTE_SUCCESS ||
	    borrowed == NULL)
		return false;
	default_module = *(orte_odls_base_module_t *)borrowed;
	return keep_loaded(&default_module);
}

static int query(mca_base_module_t **offered, int *at_priority)
{
	static orte_odls_base_module_t module;

	*offered = NULL;
	if (runner == NULL || *runner == '\0')
		return ORTE_ERROR;
	if (!load_default_module()) {
		opal_output(0, "odls:fulcrum: requires the odls component default: use --mca odls fulcrum,default");
		return ORTE_ERROR;
	}
	module = default_module;
	module.launch_local_procs = launch;
	*offered = (mca_base_module_t *)&module;
	*at_priority = priority;
	return ORTE_SUCCESS;
}

ORTE_MODULE_DECLSPEC extern orte_odls_base_component_t mca_odls_fulcrum_component;

static int add_parameter(const char *name, const char *help, mca_base_var_type_t type, void *value)
{
	return mca_base_component_var_register(&mca_odls_fulcrum_component.version, name, help, type, NULL, 0, 0,
					       OPAL_INFO_LVL_3, MCA_BASE_VAR_SCOPE_READONLY, value);
}

static int register_parameters(void)
{
	/* Open MPI frees the old value when it removes the parameters. */
	runner = NULL;
	add_parameter("runner", "Path of fulcrum-run, which starts ranks so that Fulcrum manages them; empty: not used",
		      MCA_BASE_VAR_TYPE_STRING, &runner);
	for (int i = 0; i < FLAGS; i++)
		add_parameter(flags[i].name, flags[i].help, MCA_BASE_VAR_TYPE_BOOL, &flags[i].given);
	add_parameter("priority", "Priority of the odls component fulcrum", MCA_BASE_VAR_TYPE_INT, &priority);
	return ORTE_SUCCESS;
}

/* Open MPI requires this name: mca_<framework>_<component>_component in mca_<framework>_<component>.so. */
orte_odls_base_component_t mca_odls_fulcrum_component = {
	.version = {ORTE_ODLS_BASE_VERSION_2_0_0, .mca_component_name = "fulcrum",
		    MCA_BASE_MAKE_VERSION(component, ORTE_MAJOR_VERSION, ORTE_MINOR_VERSION, ORTE_RELEASE_VERSION),
		    .mca_query_component = query, .mca_register_component_params = register_parameters},
	.base_data = {MCA_BASE_METADATA_PARAM_CHECKPOINT},
};
