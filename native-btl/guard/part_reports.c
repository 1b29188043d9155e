#define _GNU_SOURCE
#include "part_reports.h"

#include <stdlib.h>

#include "support.h"

/* The last report of each part. Device numbers differ between nodes, so two files may count as one. */
static struct report {
	uint64_t *inodes;
	size_t count;
} reports[MAX_PARTS];

static int reporting_end;

struct part_set further_parts_holding(ino_t inode)
{
	struct part_set holding = {NO_PART, 0};

	for (const struct report *report = reports; report < reports + reporting_end; report++)
		if (report->count > 0 && bsearch(&(uint64_t){inode}, report->inodes, report->count, sizeof(uint64_t), compare_uint64) != NULL)
			part_set_add(&holding, (int)(report - reports));
	return holding;
}

void part_reports_take(int position, uint64_t *inodes, size_t count)
{
	free(reports[position].inodes);
	reports[position] = (struct report){inodes, count};
	reporting_end = position < reporting_end ? reporting_end : position + 1;
}
