/*
 * Reads a file in order, so that its home node reads ahead. Each word of the file contains its own number. So a byte
 * that a move or a crash skips or repeats is found at once.
 */
#include "calls.h"

#define WORDS (1 << 18)

static uint32_t words[WORDS];

/* Reads the whole file. After some series of reads, asks for the offset or goes back. */
static void read_in_blocks(int fd, size_t block_words)
{
	size_t next = 0;
	ssize_t got;

	for (int reads = 1; (got = read(fd, words, block_words * sizeof *words)) > 0; reads++) {
		size_t count = (size_t)got / sizeof *words;

		CHECK(count == block_words || next + count == WORDS);
		CHECK(words[0] == next && words[count - 1] == next + count - 1);
		next += count;
		if (reads % 101 == 0) {
			next -= reads % 2 * 7 * block_words;
			CHECK(lseek(fd, reads % 2 * -7 * (off_t)(block_words * sizeof *words), SEEK_CUR) == (off_t)(next * sizeof *words));
		}
	}
	CHECK(got == 0 && next == WORDS);
}

static void one_round(void)
{
	static const size_t block_words[] = {1024, 251, 16384};
	int fd = open("numbers", O_RDONLY);

	read_in_blocks(fd, block_words[round_now % 3]);
	CHECK(close(fd) == 0);
}

int main(int argc, char **argv)
{
	int fd = open("numbers", O_WRONLY | O_CREAT, 0644);

	for (uint32_t i = 0; i < WORDS; i++)
		words[i] = i;
	CHECK(write(fd, words, sizeof words) == sizeof words && close(fd) == 0);
	return run(argc > 1 ? atoi(argv[1]) : 1, one_round);
}
