/*
 * fulcrum-part: the remote shell of a job with a job network.
 *
 *   fulcrum-part serve [FD]     the server of a part. It ends with the process whose pidfd is FD
 *   fulcrum-part ssh|rsh ARGS   the client, which the job calls as ssh or rsh
 */
#include "shell.h"

#include <err.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

bool write_all(int fd, const void *data, size_t bytes)
{
	for (size_t done = 0; done < bytes;) {
		ssize_t written = write(fd, (const char *)data + done, bytes - done);

		if (written < 0 && errno == EAGAIN)
			usleep(1000); /* the caller has made its stream non-blocking */
		else if (written < 0 && errno != EINTR)
			return false;
		done += written > 0 ? (size_t)written : 0;
	}
	return true;
}

bool read_all(int fd, void *data, size_t bytes)
{
	for (size_t done = 0; done < bytes;) {
		ssize_t got = read(fd, (char *)data + done, bytes - done);

		if (got == 0 || (got < 0 && errno != EINTR))
			return false;
		done += got > 0 ? (size_t)got : 0;
	}
	return true;
}

int main(int argc, char **argv)
{
	if (argc >= 2 && strcmp(argv[1], "serve") == 0)
		serve(argc > 2 ? atoi(argv[2]) : -1);
	if (argc >= 2 && (strcmp(argv[1], "ssh") == 0 || strcmp(argv[1], "rsh") == 0))
		call(argv[1], argv + 1);
	errx(EX_USAGE, "only a job with a job network uses this program; use `fulcrum run --nodes`");
}
