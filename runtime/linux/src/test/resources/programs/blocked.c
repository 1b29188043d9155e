/* Writes more data than fits into two pipes and a socket. Their readers are slow. Each call must write all its data. */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#define ALL (1 << 20)
#define PIECE 32768

static char data[ALL], arrived[3][ALL];
static int ends[3][2];

static void *drain(void *which)
{
	size_t way = (size_t)which, done = 0;
	ssize_t got;

	while (done < ALL && (got = read(ends[way][0], arrived[way] + done, PIECE)) > 0) {
		done += (size_t)got;
		usleep(20000);
	}
	return NULL;
}

int main(void)
{
	struct iovec halves[2] = {{data, ALL / 2}, {data + ALL / 2, ALL / 2}};
	struct msghdr message = {.msg_iov = halves, .msg_iovlen = 2};
	pthread_t readers[3];
	int wrong = pipe(ends[0]) + pipe(ends[1]) + socketpair(AF_UNIX, SOCK_STREAM, 0, ends[2]);

	for (int i = 0; i < ALL; i++)
		data[i] = (char)(i * 7 + i / 4096);
	for (size_t i = 0; i < 3; i++)
		pthread_create(&readers[i], NULL, drain, (void *)i);
	wrong += write(ends[0][1], data, ALL) != ALL;
	wrong += writev(ends[1][1], halves, 2) != ALL;
	wrong += sendmsg(ends[2][1], &message, 0) != ALL;
	for (int i = 0; i < 3; i++) {
		close(ends[i][1]);
		pthread_join(readers[i], NULL);
		wrong += memcmp(data, arrived[i], ALL) != 0;
	}
	printf("%d wrong\n", wrong);
	return wrong != 0;
}
