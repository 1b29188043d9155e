/*
 * Two processes send each other messages with libdicom, with the arguments of pair.h. Each process sends COUNT messages
 * and checks the messages that it receives. Some messages are long. A process is at most AHEAD messages ahead of the
 * other. At the end, it prints how often its lane has changed, and the last lane.
 */
#include "pair.h"

#include <errno.h>

#define AHEAD 20

struct end {
	uint64_t taken;
	uint64_t count;
};

static uint32_t length_of(uint64_t number)
{
	return (uint32_t)(number * 7919 % 30011);
}

static void check(void *context, const struct dicom_arrival *a)
{
	struct end *end = context;
	uint64_t number = end->taken++;
	bool right = a->tag == number && a->length == length_of(number);

	for (uint32_t i = 0; right && i < a->length; i++)
		right = ((const unsigned char *)a->data)[i] == (unsigned char)(number * 31 + i);
	if (right)
		return;
	fprintf(stderr, "message %" PRIu64 " came as %" PRIu64 " of %u bytes\n", number, a->tag, a->length);
	exit(3);
}

static bool send_next(struct dicom_peer *peer, uint64_t number)
{
	unsigned char *payload = dicom_reserve(peer, number, length_of(number));

	if (payload == NULL) {
		if (errno == EAGAIN)
			return false;
		perror("dicom_reserve");
		exit(4);
	}
	for (uint32_t i = 0; i < length_of(number); i++)
		payload[i] = (unsigned char)(number * 31 + i);
	return dicom_commit(peer) == 0;
}

int main(int argc, char **argv)
{
	struct pair pair = meet(argc, argv);
	struct end end = {0, pair.count};
	enum dicom_lane lane = dicom_lane(pair.peer);
	uint64_t sent = 0;
	int changes = 0;

	while (sent < end.count || end.taken < end.count) {
		bool any = false;

		if (sent < end.count && sent < end.taken + AHEAD && send_next(pair.peer, sent)) {
			sent++;
			any = true;
		}
		any = dicom_take(pair.dicom, check, &end, 16) > 0 || any;
		changes += dicom_lane(pair.peer) != lane;
		lane = dicom_lane(pair.peer);
		if (!any)
			dicom_wait(pair.dicom, 20);
	}
	printf("%d %s\n", changes, lane == DICOM_EXPRESS ? "express" : lane == DICOM_CARRIER ? "carrier" : "memory");
	part(&pair);
	return 0;
}
