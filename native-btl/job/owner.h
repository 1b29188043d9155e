/* Gives fulcrum-job and its job the user, the groups and the limits of the caller. Each failure ends the process. */
#ifndef FULCRUM_OWNER_H
#define FULCRUM_OWNER_H

/* Becomes the owner. The words are: uid, gid, nice value, 16 pairs of soft and hard limit, and the other groups. */
void owner_become(int count, char **words);

/* Sets the owner's limits, as far as this node allows them. Only for the job: they could stop the relay. */
void owner_apply_limits(void);

#endif
