# Builds the library and the command with which programs ask for moves. The directory OUT is packed into the runtime's
# jar. `fulcrum sdk DIR` unpacks the files.
include ../common.mk

ALL_CFLAGS = $(CFLAGS) $(WARN) -fPIC -fvisibility=hidden -DFULCRUM_VERSION='"$(VERSION)"'

HEADERS := ask.h conversation.h fulcrum.h
INSIDE  := ask.c conversation.c

all: $(OUT)/fulcrum.h $(OUT)/libfulcrum.a $(OUT)/libfulcrum.so $(OUT)/fulcrum-self

$(OUT)/fulcrum.h: fulcrum.h | $(OUT)
	cp $< $@

$(OUT)/libfulcrum.so: libfulcrum.c $(INSIDE) $(HEADERS) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -shared -Wl,-soname,libfulcrum.so -Wl,-z,defs -o $@ $(filter %.c,$^)

# The static library is a single object, which exports only the names in fulcrum.h. So a program can use all other names
# itself.
$(OUT)/libfulcrum.a: libfulcrum.c $(INSIDE) $(HEADERS) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -r -nostdlib -o $(OUT)/libfulcrum.o $(filter %.c,$^)
	objcopy --localize-hidden $(OUT)/libfulcrum.o
	rm -f $@
	$(AR) rcs $@ $(OUT)/libfulcrum.o
	rm -f $(OUT)/libfulcrum.o

$(OUT)/fulcrum-self: fulcrum-self.c output.h $(INSIDE) $(HEADERS) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^)

$(OUT):
	mkdir -p $@

.PHONY: all
