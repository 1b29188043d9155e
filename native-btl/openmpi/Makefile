# Builds components for Open MPI 4.1 outside of its source tree. The directory OUT is packed into the runtime's jar. To
# add a component, add its name to COMPONENTS. Its source file has the same name without mca_. If the component needs
# more source files, add a line for it. Open MPI finds a component by its file name.
include ../common.mk

# The headers of Open MPI cause warnings, and break the aliasing rules of C.
OPENMPI := $(addprefix -isystem ,$(shell mpicc --showme:incdirs)) -fno-strict-aliasing
LIBRARIES := $(addprefix -L,$(shell mpicc --showme:libdirs)) -lopen-rte -lopen-pal
# A component exports only the names that Open MPI searches for.
ALL_CFLAGS = $(CFLAGS) $(WARN) $(OPENMPI) -fPIC -fvisibility=hidden -shared -Wl,-z,defs

COMPONENTS := mca_ras_fulcrum mca_odls_fulcrum mca_btl_dicom mca_osc_fulcrum

all: $(COMPONENTS:%=$(OUT)/openmpi/%.so)

$(OUT)/openmpi/mca_%.so: %.c Makefile | $(OUT)/openmpi
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LIBRARIES)

# btl_dicom uses lists of OPAL, which need a compare-and-swap of 16 bytes.
DICOM := $(wildcard ../dicom/*.c)
$(OUT)/openmpi/mca_btl_dicom.so: btl_dicom_component.c btl_dicom_module.c btl_dicom_put.c btl_dicom_rdma.c btl_dicom_rest.c \
		btl_dicom.h mpi_version.h $(DICOM) \
		$(wildcard ../dicom/*.h) Makefile | $(OUT)/openmpi
	$(CC) $(ALL_CFLAGS) -mcx16 -o $@ $(filter %.c,$^) $(LIBRARIES)

$(OUT)/openmpi/mca_osc_fulcrum.so: $(wildcard osc_fulcrum*.[ch]) Makefile | $(OUT)/openmpi
	$(CC) $(ALL_CFLAGS) -mcx16 -pthread -o $@ $(filter %.c,$^) $(LIBRARIES) -lmpi

$(OUT)/openmpi/mca_ras_fulcrum.so: best_nodes.c best_nodes.h ../self/conversation.c ../self/conversation.h

$(OUT)/openmpi:
	mkdir -p $@

.PHONY: all
