/*
 * Connects two processes that exchange data with libdicom. Both are started with the arguments DIRECTORY HOME COUNT.
 * Each process prints its own address and reads the address of the other process.
 */
#ifndef PAIR_H
#define PAIR_H

#define _GNU_SOURCE
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "dicom.h"

#define RING_BYTES (64u << 10)
#define START_FIELD 20 /* start time of the process, counted from the name in brackets (proc(5)) */

static struct dicom_address own_address(const char *home)
{
	struct dicom_address self = {.pid = (uint32_t)getpid()};
	char text[1024] = "";
	FILE *file = fopen("/proc/self/stat", "re");
	char *at;

	if (file == NULL || fread(text, 1, sizeof(text) - 1, file) == 0)
		exit(5);
	fclose(file);
	at = strrchr(text, ')');
	for (int field = 0; at != NULL && field < START_FIELD; field++)
		at = strchr(at + 1, ' ');
	self.start = strtoull(at, NULL, 10);
	snprintf(self.home, sizeof(self.home), "%s", home);
	return self;
}

struct pair {
	struct dicom *dicom;
	struct dicom_peer *peer;
	uint64_t count;
};

static struct pair meet(int argc, char **argv)
{
	struct dicom_address self = own_address(argc == 4 ? argv[2] : ""), other = {.pid = 0};
	struct pair pair = {.count = argc == 4 ? strtoull(argv[3], NULL, 10) : 0};

	pair.dicom = argc == 4 ? dicom_open(argv[1], &self, RING_BYTES) : NULL;
	if (pair.dicom == NULL)
		exit(2);
	printf("%u %" PRIu64 "\n", self.pid, self.start);
	fflush(stdout);
	if (scanf("%63s %u %" SCNu64, other.home, &other.pid, &other.start) != 3)
		exit(2);
	pair.peer = dicom_connect(pair.dicom, &other);
	if (pair.peer == NULL)
		exit(6);
	return pair;
}

/* Messages of this process may still be on their way. The test ends the input when both processes have all messages. */
static inline void part(struct pair *pair)
{
	fflush(stdout);
	while (getchar() != EOF)
		dicom_wait(pair->dicom, 1);
	dicom_close(pair->dicom);
}

#endif
