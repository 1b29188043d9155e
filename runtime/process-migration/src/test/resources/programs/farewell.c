/*
 * One process sends messages to another, with the arguments of pair.h. The process on node a stops using libdicom as soon
 * as it has a direct connection, and prints the number of its messages. The other process begins to use libdicom when it
 * has read that number. It prints the number again when it has received all messages.
 */
#include "pair.h"

static void ignore(void *context, const struct dicom_arrival *arrival)
{
}

static size_t send_until_express(struct pair *pair)
{
	size_t sent = 0;

	while (dicom_lane(pair->peer) != DICOM_EXPRESS) {
		if (dicom_reserve(pair->peer, sent, 0) != NULL && dicom_commit(pair->peer) == 0)
			sent++;
		usleep(10000);
	}
	return sent;
}

static size_t receive_all(struct pair *pair)
{
	size_t sent, taken = 0;

	if (scanf("%zu", &sent) != 1)
		exit(2);
	alarm(30);
	while (taken < sent) {
		dicom_wait(pair->dicom, 20);
		taken += dicom_take(pair->dicom, ignore, NULL, 16);
	}
	return taken;
}

int main(int argc, char **argv)
{
	struct pair pair = meet(argc, argv);

	printf("%zu\n", strcmp(argv[2], "a") == 0 ? send_until_express(&pair) : receive_all(&pair));
	fflush(stdout);
	while (getchar() != EOF)
		continue;
	return 0;
}
