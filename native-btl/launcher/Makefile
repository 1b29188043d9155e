# Builds the programs that start and host other programs. The directory OUT is packed into the runtime's jar, as
# /native/x86_64/. To add a program, add its name to PROGRAMS. Its source file has the same name. If the program needs
# more source files, add a line for it.
include ../common.mk

ALL_CFLAGS = $(CFLAGS) $(WARN) -pthread -DFULCRUM_VERSION='"$(VERSION)"'

PROGRAMS := fulcrum-run fulcrum-java fulcrum-vessel fulcrum-idler

all: $(PROGRAMS:%=$(OUT)/%) $(addprefix $(OUT)/,fulcrum-job fulcrum-keeper fulcrum-part fulcrum-mpirun fulcrum-slurm inner-slurm.so mpich-finalize.so parasite.bin usage.bin)

$(OUT)/%: %.c Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LDLIBS)

# fulcrum-run sends requests to the node with the same code as libfulcrum.
$(OUT)/fulcrum-run: ../self/conversation.c ../self/conversation.h ../self/output.h numpy_version.c numpy_version.h \
		pid_uses.c pid_uses.h protection.c protection.h

# fulcrum-run and fulcrum-job are the two ends of a remote start.
JOB := $(addprefix ../job/,channel.c part.c reader.c relay.c shared_files.c tls.c) $(wildcard ../job/*.h)
$(OUT)/fulcrum-run $(OUT)/fulcrum-job: LDLIBS += -lssl -lcrypto
$(OUT)/fulcrum-run: $(addprefix ../job/,caller_node.c relay_process.c remote_start.c stand_in.c streams.c) $(JOB)
$(OUT)/fulcrum-job: ../job/fulcrum-job.c ../job/owner.c $(JOB) \
		$(wildcard ../slurm/script.[ch] ../slurm/witness.[ch] ../keeper/signals.[ch] ../self/conversation.[ch]) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LDLIBS)

$(OUT)/fulcrum-keeper: $(wildcard ../keeper/*.[ch] ../guard/*.[ch]) finish_code.h Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^)

$(OUT)/fulcrum-part: $(wildcard ../part/*.[ch]) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^)

$(OUT)/fulcrum-mpirun: $(wildcard ../mpirun/*.[ch] ../openmpi/best_nodes.[ch] ../self/conversation.[ch] ../self/output.h) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^)

$(OUT)/fulcrum-slurm: $(wildcard ../slurm/*.[ch] ../keeper/signals.[ch] ../self/conversation.[ch]) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^)

# A fortified open(2) is an inline function, which this library could not replace.
$(OUT)/inner-slurm.so: ../inner-slurm/preload.c Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -U_FORTIFY_SOURCE -fPIC -shared -o $@ $(filter %.c,$^) -ldl

$(OUT)/mpich-finalize.so: $(wildcard ../mpich/*.[ch]) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -fPIC -shared -o $@ $(filter %.c,$^)

# parasite.c and usage.c are copied into other processes. They have no libc and no data. Their linker scripts define the
# addresses of their functions.
COPIED_CFLAGS := -O2 -ffreestanding -fPIC -fno-stack-protector -fno-asynchronous-unwind-tables \
	-fcf-protection=none -mgeneral-regs-only -fno-tree-loop-distribute-patterns

$(OUT)/parasite.bin: finish_code.h parasite.h
$(OUT)/%.bin: %.c %.lds syscall.h Makefile | $(OUT)
	$(CC) $(WARN) $(COPIED_CFLAGS) -c -o $(OUT)/$*.o $<
	$(LD) -T $*.lds -o $(OUT)/$*.elf $(OUT)/$*.o
	objcopy -O binary -j .text $(OUT)/$*.elf $@
	rm -f $(OUT)/$*.o $(OUT)/$*.elf

$(OUT):
	mkdir -p $@

clean:
	rm -rf $(OUT)

.PHONY: all clean
