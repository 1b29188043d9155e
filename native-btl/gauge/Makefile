# Builds the library that measures the speed of a processor. The directory OUT is packed into the runtime's jar.
include ../common.mk

# These flags must come after CFLAGS, which they override. So each build contains the same instructions.
SAME   := -O2 -march=x86-64 -fno-tree-vectorize -ffp-contract=off

all: $(OUT)/libfulcrum-gauge.so

$(OUT)/libfulcrum-gauge.so: gauge.c Makefile | $(OUT)
	$(CC) $(CFLAGS) $(WARN) $(SAME) -fPIC -shared -Wl,-soname,libfulcrum-gauge.so -Wl,-z,defs -o $@ $<

$(OUT):
	mkdir -p $@

.PHONY: all
