# Builds the programs that start and host other programs. The directory OUT is packed into the runtime's jar, as
# /native/x86_64/. To add a program, add its name to PROGRAMS. Its source file has the same name. If the program needs
# more source files, add a line for it.
include ../common.mk

ALL_CFLAGS = $(CFLAGS) $(WARN) -pthread -DFULCRUM_VERSION='"$(VERSION)"'

PROGRAMS := fulcrum-run fulcrum-mpirun fulcrum-vessel fulcrum-idler

all: $(PROGRAMS:%=$(OUT)/%) $(OUT)/fulcrum-job $(OUT)/parasite.bin

$(OUT)/%: %.c Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LDLIBS)

# fulcrum-run sends requests to the node with the same code as libfulcrum.
$(OUT)/fulcrum-run: ../self/conversation.c ../self/conversation.h

# fulcrum-run and fulcrum-job are the two ends of a job with another home node.
JOB := $(addprefix ../job/,channel.c relay.c shared_files.c tls.c) $(wildcard ../job/*.h)
$(OUT)/fulcrum-run $(OUT)/fulcrum-job: LDLIBS += -lssl -lcrypto
$(OUT)/fulcrum-run: ../job/remote_start.c ../job/streams.c $(JOB)
$(OUT)/fulcrum-job: ../job/fulcrum-job.c ../job/owner.c $(JOB) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LDLIBS)

# The parasite is copied into other processes. It has no libc and no data. parasite.lds defines the addresses of its
# functions.
PARASITE_CFLAGS := -O2 -ffreestanding -fPIC -fno-stack-protector -fno-asynchronous-unwind-tables \
	-fcf-protection=none -mgeneral-regs-only -fno-tree-loop-distribute-patterns

$(OUT)/parasite.bin: parasite.c parasite.h parasite.lds Makefile | $(OUT)
	$(CC) $(WARN) $(PARASITE_CFLAGS) -c -o $(OUT)/parasite.o $<
	$(LD) -T parasite.lds -o $(OUT)/parasite.elf $(OUT)/parasite.o
	objcopy -O binary -j .text $(OUT)/parasite.elf $@
	rm -f $(OUT)/parasite.o $(OUT)/parasite.elf

$(OUT):
	mkdir -p $@

clean:
	rm -rf $(OUT)

.PHONY: all clean
