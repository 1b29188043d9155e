/* Waits repeatedly for events that never happen. Prints how many waits ended without a timeout, which must be none. */
#include <errno.h>
#include <stdio.h>
#include <sys/epoll.h>

#define ROUNDS 40
#define MILLISECONDS 50

int main(void)
{
	struct epoll_event event;
	int epoll = epoll_create1(0), wrong = 0;

	for (int i = 0; i < ROUNDS; i++)
		wrong += epoll_wait(epoll, &event, 1, MILLISECONDS) != 0;
	printf("%d wrong\n", wrong);
	return wrong != 0;
}
