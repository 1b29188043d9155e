/*
 * fulcrum-part: the remote shell of a job with a job network.
 *
 *   fulcrum-part serve [FD]     the server of a part. It ends with the process whose pidfd is FD
 *   fulcrum-part ssh|rsh ARGS   the client, which the job calls as ssh or rsh
 */
#include "shell.h"

#include <err.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

int main(int argc, char **argv)
{
	if (argc >= 2 && strcmp(argv[1], "serve") == 0)
		serve(argc > 2 ? atoi(argv[2]) : -1);
	if (argc >= 2 && (strcmp(argv[1], "ssh") == 0 || strcmp(argv[1], "rsh") == 0))
		call(argv[1], argv + 1);
	errx(EX_USAGE, "only a job with a job network uses this program; use `fulcrum run --nodes`");
}
