# Builds the DiCOM library, and copies its header and its manual page. The directory OUT is packed into the runtime's
# jar. `fulcrum sdk DIR` unpacks the files.
include ../common.mk

# The library exports only the functions in dicom.h.
ALL_CFLAGS = $(CFLAGS) $(WARN) -fPIC -fvisibility=hidden -DDICOM_EXPORTED

SOURCES := $(wildcard *.c)

all: $(OUT)/dicom.h $(OUT)/dicom.3 $(OUT)/libdicom.a $(OUT)/libdicom.so

$(OUT)/dicom.%: dicom.% | $(OUT)
	cp $< $@

$(OUT)/libdicom.so: $(SOURCES) $(wildcard *.h) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -shared -Wl,-soname,libdicom.so -Wl,-z,defs -o $@ $(filter %.c,$^)

# The static library is a single object, which exports only the names in dicom.h. So a program can use all other names
# itself.
$(OUT)/libdicom.a: $(SOURCES) $(wildcard *.h) Makefile | $(OUT)
	$(CC) $(ALL_CFLAGS) -r -nostdlib -o $(OUT)/libdicom.o $(filter %.c,$^)
	objcopy --localize-hidden $(OUT)/libdicom.o
	rm -f $@
	$(AR) rcs $@ $(OUT)/libdicom.o
	rm -f $(OUT)/libdicom.o

$(OUT):
	mkdir -p $@

.PHONY: all
