/*
 * Two processes put data into each other's memory with libdicom, with the arguments of pair.h. Each process fills a
 * region of the other process COUNT times, and sends a message after each put. The other process checks the data and
 * answers. At the end, each process prints how many of its puts were lost on the way and repeated.
 */
#include "pair.h"

#include <errno.h>

#include "put.h"

#define REGION_BYTES ((3u << 20) + 5)
#define ANSWER ((uint64_t)1 << 63)
#define PAUSE_MILLIS 1

static unsigned char region[REGION_BYTES], data[REGION_BYTES];

struct end {
	struct pair pair;
	struct dicom_put put;
	uint64_t filled;   /* puts that this process has received and checked */
	uint64_t answered; /* puts that the other process has confirmed */
	bool owes_answer;
};

static size_t begin_of(uint64_t number)
{
	return number * 7919 % 100003;
}

static bool say(struct end *end, uint64_t tag)
{
	void *payload = dicom_reserve(end->pair.peer, tag, 0);

	if (payload != NULL && dicom_commit(end->pair.peer) == 0)
		return true;
	if (errno == EAGAIN || errno == ESTALE)
		return false;
	perror("dicom_commit");
	exit(4);
}

static void look(void *context, const struct dicom_arrival *a)
{
	struct end *end = context;
	uint64_t number = end->filled;

	if ((a->tag & ANSWER) != 0) {
		end->answered += (a->tag & ~ANSWER) == end->answered;
		return;
	}
	if (a->tag != number) /* from wait_for_connection */
		return;
	for (size_t i = begin_of(number); i < REGION_BYTES; i++) {
		if (region[i] != (unsigned char)(number * 31 + i)) {
			fprintf(stderr, "parcel %" PRIu64 " is wrong at %zu\n", number, i);
			exit(3);
		}
	}
	end->filled++;
	end->owes_answer = true;
}

/* Sends a message without meaning. Two processes get a connection only if they exchange many messages. */
static void wait_for_connection(struct end *end)
{
	(void)say(end, ANSWER - 1);
	dicom_take(end->pair.dicom, look, end, 16);
	dicom_wait(end->pair.dicom, PAUSE_MILLIS);
}

static bool begin_put(struct end *end, uint64_t key, uint64_t number)
{
	size_t begin = begin_of(number);

	for (size_t i = begin; i < REGION_BYTES; i++)
		data[i] = (unsigned char)(number * 31 + i);
	end->put = (struct dicom_put){.key = key, .offset = begin, .data = data + begin, .bytes = REGION_BYTES - begin};
	return dicom_put(end->pair.peer, &end->put);
}

int main(int argc, char **argv)
{
	static struct end end;
	uint64_t sent = 0, lost = 0, key;
	bool is_putting = false;

	end.pair = meet(argc, argv);
	key = dicom_lend(dicom_regions(end.pair.dicom), region, sizeof(region)); /* the same in both processes */
	while (end.answered < end.pair.count || end.filled < end.pair.count || end.owes_answer) {
		if (end.owes_answer)
			end.owes_answer = !say(&end, ANSWER | (end.filled - 1));
		if (is_putting && end.put.state != DICOM_PUT_UNDERWAY) {
			is_putting = false;
			lost += end.put.state == DICOM_PUT_LOST;
			while (end.put.state == DICOM_PUT_ARRIVED && !say(&end, sent))
				dicom_wait(end.pair.dicom, PAUSE_MILLIS);
			sent += end.put.state == DICOM_PUT_ARRIVED;
		}
		if (!is_putting && sent < end.pair.count && sent == end.answered) {
			is_putting = begin_put(&end, key, sent);
			if (!is_putting)
				wait_for_connection(&end);
		}
		dicom_push(end.pair.dicom);
		dicom_take(end.pair.dicom, look, &end, 16);
	}
	printf("%" PRIu64 " lost\n", lost);
	part(&end.pair);
	return 0;
}
