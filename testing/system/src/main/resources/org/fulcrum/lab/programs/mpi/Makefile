# Builds programs for Open MPI that check their own results. `make OUT=DIR` writes them to another directory.
MPICC  ?= mpicc
MPIFC  ?= mpifort
OUT    ?= .
CFLAGS ?= -O2 -g
FFLAGS ?= -O2 -g

# GCC takes the MPI_STATUSES_IGNORE of MPICH for an array that is too small.
c_compile = $(MPICC) $(CFLAGS) -std=gnu11 -Wall -Wextra -Werror -Wno-stringop-overflow -pthread
# Each program has its own directory for modules. Otherwise, two compilers could write kernel.mod at the same time.
f_compile = $(MPIFC) $(FFLAGS) -std=f2008 -Wall -Wextra -Werror -J$(@D)/$(@F).modules

all: $(addprefix $(OUT)/,exchange pingpong round_trips corners solver ep cg mg)

$(OUT)/exchange: exchange.c $(wildcard traffic/*.c traffic/*.h) arguments.h clock.h random.h | $(OUT)
	$(c_compile) -o $@ $(filter %.c,$^) -lm

$(OUT)/pingpong: pingpong.c arguments.h clock.h random.h | $(OUT)
	$(c_compile) -o $@ $<

$(OUT)/round_trips: round_trips.c arguments.h clock.h | $(OUT)
	$(c_compile) -o $@ $<

$(OUT)/corners: corners.c | $(OUT)
	$(c_compile) -o $@ $<

$(OUT)/solver: solver.c arguments.h clock.h | $(OUT)
	$(c_compile) -o $@ $<

$(OUT)/ep: ep.c arguments.h clock.h | $(OUT)
	$(c_compile) -o $@ $< -lm

$(OUT)/cg: kernel.f90 cg.f90 | $(OUT)
	mkdir -p $@.modules
	$(f_compile) -o $@ $^

$(OUT)/mg: kernel.f90 multigrid.f90 mg.f90 | $(OUT)
	mkdir -p $@.modules
	$(f_compile) -o $@ $^

$(OUT):
	mkdir -p $@

.PHONY: all
