# Settings of all Makefiles of this module.
CC      ?= gcc
OUT     ?= ../target/native
VERSION ?= unversioned
CFLAGS  ?= -O2 -g
WARN    := -std=gnu11 -Wall -Wextra -Werror
# Installed files must not contain the path of the checkout.
override CFLAGS += '-ffile-prefix-map=$(CURDIR)=.'
