# Builds components for Open MPI 4.1 outside of its source tree. The directory OUT is packed into the runtime's jar. To
# add a component, add its name to COMPONENTS. Its source file has the same name without mca_. If the component needs
# more source files, add a line for it. Open MPI finds a component by its file name.
#
# With OPENMPI5=DIRECTORY, builds the components for Open MPI 5.0 with the headers and libraries in that directory.
include ../common.mk

ifdef OPENMPI5
DIRECTORY := $(OUT)/openmpi5
INCLUDES := $(addprefix $(OPENMPI5)/,openmpi/include openmpi/include/openmpi pmix2/include)
DEFINES := -DOMPI_MODULE_DECLSPEC=OMPI_DECLSPEC
# The libraries are only read for their names and symbols. Their own libraries need not exist.
LIBRARIES := -L$(OPENMPI5) -lopen-pal -lpmix -Wl,--allow-shlib-undefined
COMPONENTS := mca_btl_dicom mca_osc_fulcrum mca_sharedfp_fulcrum
else
DIRECTORY := $(OUT)/openmpi
INCLUDES := $(shell mpicc --showme:incdirs)
LIBRARIES := $(addprefix -L,$(shell mpicc --showme:libdirs)) -lopen-rte -lopen-pal
COMPONENTS := mca_ras_fulcrum mca_odls_fulcrum mca_btl_dicom mca_osc_fulcrum mca_sharedfp_fulcrum
endif

# The headers of Open MPI cause warnings, and break the aliasing rules of C.
OPENMPI := $(addprefix -isystem ,$(INCLUDES)) $(DEFINES) -fno-strict-aliasing
# A component exports only the names that Open MPI searches for.
ALL_CFLAGS = $(CFLAGS) $(WARN) $(OPENMPI) -fPIC -fvisibility=hidden -shared -Wl,-z,defs

all: $(COMPONENTS:%=$(DIRECTORY)/%.so)

$(DIRECTORY)/mca_%.so: %.c Makefile | $(DIRECTORY)
	$(CC) $(ALL_CFLAGS) -o $@ $(filter %.c,$^) $(LIBRARIES)

# btl_dicom uses lists of OPAL, which need a compare-and-swap of 16 bytes.
DICOM := $(wildcard ../dicom/*.c)
$(DIRECTORY)/mca_btl_dicom.so: btl_dicom_component.c btl_dicom_module.c btl_dicom_put.c btl_dicom_rdma.c btl_dicom_rest.c \
		btl_dicom_profile.c btl_dicom.h mpi_version.h $(DICOM) \
		$(wildcard ../dicom/*.h) Makefile | $(DIRECTORY)
	$(CC) $(ALL_CFLAGS) -mcx16 -o $@ $(filter %.c,$^) $(LIBRARIES)

$(DIRECTORY)/mca_osc_fulcrum.so: $(wildcard osc_fulcrum*.[ch]) Makefile | $(DIRECTORY)
	$(CC) $(ALL_CFLAGS) -mcx16 -pthread -o $@ $(filter %.c,$^) $(LIBRARIES) -lmpi

$(DIRECTORY)/mca_sharedfp_fulcrum.so: LIBRARIES += -lmpi

$(DIRECTORY)/mca_ras_fulcrum.so: best_nodes.c best_nodes.h ../self/conversation.c ../self/conversation.h

$(DIRECTORY):
	mkdir -p $@

.PHONY: all
