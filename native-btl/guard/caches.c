#define _GNU_SOURCE
#include "caches.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "file_server.h"
#include "running_calls.h"
#include "support.h"

/* The oldest one is first. */
static struct recent {
	struct recent *next;
	int64_t millis;
	int position;
	bool is_followed;
	char path[];
} *recents, **recents_end = &recents;

static bool is_enabled;
static int64_t checkpoint_millis = -CACHE_MILLIS;

void caches_enable(void)
{
	is_enabled = true;
}

bool caches_are_enabled(void)
{
	return is_enabled;
}

static void forget_old_changes(void)
{
	int64_t limit = now_millis() - CACHE_MILLIS;

	while (recents != NULL && recents->millis < limit) {
		struct recent *oldest = recents;

		recents = oldest->next;
		free(oldest);
	}
	if (recents == NULL)
		recents_end = &recents;
}

void caches_note_change(const char *path)
{
	struct recent *recent;

	if (!is_enabled)
		return;
	forget_old_changes();
	recent = require(malloc(sizeof(*recent) + strlen(path) + 1));
	*recent = (struct recent){NULL, now_millis(), running_calls_position(), false};
	strcpy(recent->path, path);
	*recents_end = recent;
	recents_end = &recent->next;
}

void caches_note_checkpoint(void)
{
	checkpoint_millis = now_millis();
}

/* The node of a call knows its own changes. If the first guard's node does not, the two see different files, and try again. */
static void await_expiry(const char *path)
{
	int64_t changed = checkpoint_millis;

	for (const struct recent *recent = recents; recent != NULL; recent = recent->next)
		if (recent->millis > changed && recent->position != running_calls_position() && is_at_or_below(path, recent->path))
			changed = recent->millis;
	if (changed + CACHE_MILLIS > now_millis())
		poll(NULL, 0, (int)(changed + CACHE_MILLIS - now_millis()) + 1);
}

void caches_refresh(const char *path, bool has_timed_caches)
{
	if (is_enabled && has_timed_caches)
		await_expiry(path);
	if (is_enabled)
		file_server_has(path);
}

void caches_refresh_parents(const char *path)
{
	char *parent = strdupa(path);

	for (char *slash = strchr(parent + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		file_server_has(parent);
		*slash = '/';
	}
}

void caches_follow_changes(int position)
{
	for (struct recent *recent = recents; recent != NULL; recent = recent->next)
		if (recent->position == position && !recent->is_followed) {
			recent->is_followed = true;
			file_server_refresh_directory(recent->path);
		}
}
