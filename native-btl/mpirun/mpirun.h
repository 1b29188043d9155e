/* The parts of fulcrum-mpirun. Each kind of MPI has a file of its own. */
#ifndef FULCRUM_MPIRUN_H
#define FULCRUM_MPIRUN_H

#include <stdbool.h>
#include <stddef.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Exit statuses as in sh(1) and env(1). */
enum { EXIT_USAGE = 2, EXIT_CANNOT_EXECUTE = 126, EXIT_NOT_FOUND = 127 };

/* A list of words that ends with NULL. A list of zeros is empty. */
struct words {
	char **at;
	size_t count;
};

/* The order of the user. */
struct launch {
	const struct mpi *mpi;
	const char *mpirun;
	const char *version;    /* output of `mpirun --version`; empty if it was not run */
	bool is_rank;           /* another launcher has started this process as a rank */
	bool spread;
	struct words run_flags; /* flags of fulcrum-run */
	char **arguments;       /* for mpirun; ends with NULL */
};

/* An environment variable and the reason for it. */
struct setting {
	const char *name;
	const char *value;
	const char *reason;
};

typedef void (*setting_handler)(struct setting setting);

struct mpi {
	const char *name; /* value of --mpi */
	void (*handle_settings)(const struct launch *launch, setting_handler handle);
	/* Appends the arguments of mpirun. NULL if they are those of the user. */
	void (*add_arguments)(const struct launch *launch, struct words *command);
};

extern const struct mpi open_mpi_4, open_mpi_5, mpich;

/* host_files.c */

/* Replaces host files in the arguments and in the environment with copies, if mpirun would misread them. */
void use_plain_host_files(const struct launch *launch);

/* recognise.c */

/* Sets launch->mpi and launch->version. Exits if the MPI is not supported. */
void recognise_mpi(struct launch *launch);

/* support.c */

void print_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
_Noreturn void die(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));
char *formatted(const char *format, ...) __attribute__((format(printf, 1, 2)));
void add_word(struct words *words, const char *word);
void add_words(struct words *words, char *const *more);
void handle_all(const struct setting *settings, size_t count, setting_handler handle);
bool has_run_flag(const struct launch *launch, const char *flag);

/* Returns whether a word is one of the options in a list such as " n np ". The word may begin with one or two '-'. */
bool is_option_in(const char *word, const char *names);

bool is_program(const char *path);

/* Returns the file that execvp(3) would start, or NULL if PATH has none. */
const char *search_path(const char *name);

/* Returns the path of a file in the directory of this program. */
char *beside_this_program(const char *name);

/* Returns the path of fulcrum-run. Exits if there is none. */
char *runner(void);

/* Appends the words in front of a program that start it as a managed rank. */
void add_rank_prefix(const struct launch *launch, struct words *command);

/* Returns the best hosts for the job as "host:slots,host:slots", or NULL after a warning. */
char *best_hosts(const struct launch *launch);

#endif
