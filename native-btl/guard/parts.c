#define _GNU_SOURCE
#include "parts.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

void parts_configure(int connection, int timeout_millis)
{
	struct timeval timeout = {timeout_millis / 1000, timeout_millis % 1000 * 1000};

	setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
}

/* The guard blocks all signals, so a transfer is short only after a stop of the process, or after an error. */
static bool transfer(int connection, char *data, size_t bytes, bool sends)
{
	while (bytes > 0) {
		ssize_t done = sends ? send(connection, data, bytes, MSG_NOSIGNAL) : recv(connection, data, bytes, MSG_WAITALL);

		if (done == 0 || (done < 0 && errno != EINTR))
			return false;
		data += done > 0 ? done : 0;
		bytes -= done > 0 ? (size_t)done : 0;
	}
	return true;
}

bool parts_send(int connection, const void *data, size_t bytes)
{
	return transfer(connection, (char *)data, bytes, true);
}

bool parts_receive(int connection, void *data, size_t bytes)
{
	return transfer(connection, data, bytes, false);
}

void parts_read_boot_id(char id[BOOT_ID_BYTES])
{
	int file = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);

	memset(id, 0, BOOT_ID_BYTES);
	if (read(file, id, BOOT_ID_BYTES - 1) <= 0)
		*id = '\0';
	close(file);
}
