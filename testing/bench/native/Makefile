CC     ?= gcc
OUT    ?= ../../system/target/bench
CFLAGS ?= -O2 -g

all: $(OUT)/probe

$(OUT)/probe: probe.c Makefile
	mkdir -p $(OUT)
	$(CC) $(CFLAGS) -std=gnu11 -Wall -Wextra -Werror -o $@ $<

clean:
	rm -rf $(OUT)

.PHONY: all clean
