/*
 * Data that the parasite shares with the runtime. The parasite is code that the runtime copies into a process
 * (parasite.c). The Java class abi/ParasiteLayout describes the same layout. All fields are 64 bits wide, except the
 * infos of signals.
 */
#ifndef FULCRUM_PARASITE_H
#define FULCRUM_PARASITE_H

#define PARASITE_SPAWN (-1)
#define PARASITE_REQUEUE (-2)
#define PARASITE_USE_TILES (-3)
#define PARASITE_SIGINFO_BYTES 128
/*
 * Time that a process without a runtime waits for a new runtime. Then the process is killed. The runtime finds this
 * number in the code, and replaces it by timeout.reconnect (Parasite.java).
 */
#define PARASITE_ORPHAN_MILLISECONDS 300000

#define PARASITE_LOG_RECORDS 32
#define PARASITE_LOG_FULL_MILLISECONDS 1

struct parasite_call {
    long nr;
    long args[6];
};

struct parasite_step {
    struct parasite_call call;
    long may_fail;
    long result;
};

struct parasite_batch {
    long count;
    long done;
    struct parasite_step steps[];
};

/* A signal that the listener thread has received. The structure is sent to the runtime without changes. */
struct parasite_signal {
    volatile long number; /* sequence number of this signal in the log; the first has 1 */
    /* the first word is the signal's number in Linux; 0: no signal yet */
    volatile int info[PARASITE_SIGINFO_BYTES / sizeof(int)];
};

/*
 * The signals that the listener has received but the body does not have yet. If the runtime dies, the next runtime
 * finds them here. Before the listener waits for a signal, it clears the record number taken + 1. The kernel writes the
 * signal to this record. Only then does the listener increment taken.
 */
struct parasite_log {
    volatile long taken;   /* number of the latest received signal; written by the listener */
    volatile long settled; /* number of the latest signal that the body has; written by the runtime */
    struct parasite_signal records[PARASITE_LOG_RECORDS]; /* signal N is in record N modulo PARASITE_LOG_RECORDS */
};

/* Signals that are put back into a signal queue, in front of newer signals with the same numbers. */
struct parasite_queue {
    long tid;              /* thread that owns the queue; 0: queue of the whole process */
    unsigned long numbers; /* set of signal numbers; newer signals of this set are removed and then queued again */
    long room;             /* max number of infos */
    volatile long taken;   /* 1 after all newer signals were removed */
    volatile long count;   /* number of infos; at first only the signals that are put back */
    volatile long queued;  /* number of infos that are already in the queue */
    int infos[][PARASITE_SIGINFO_BYTES / sizeof(int)];
};

struct parasite_control {
    long socket;           /* socket between this thread and the runtime */
    unsigned long signals; /* set of signals that the listener waits for */
    volatile long stop;    /* set by the runtime; the listener then sends one byte and ends */
    /*
     * Latest call of a mirror thread. If the runtime that has sent the call dies, the next runtime reads these fields.
     */
    volatile long started; /* sequence number of the latest call that has begun */
    volatile long done;    /* sequence number of the latest call that has ended */
    volatile long result;  /* result of the latest call that has ended */
    struct parasite_log *log; /* used only by the listener */
    /* A call that the listener must execute. The listener then stores its result, and sets requested to 0. */
    volatile long requested;
    struct parasite_call request;
};

struct parasite_request {
    struct parasite_call call;
    long sequence;
};

struct parasite_reply {
    long result;
    long sequence;
};

#endif
