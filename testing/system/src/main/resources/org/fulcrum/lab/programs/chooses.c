/*
 * Prints which of two processor features glibc uses when it chooses its functions. Waits for the end of its input, and
 * prints the same line again. The choice is made when the program starts, and stays the same on all nodes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/platform/x86.h>

static void print_features(void)
{
	char text[200];

	memset(text, 'x', sizeof text); /* calls the chosen function */
	printf("avx2 %d bmi2 %d %c\n", CPU_FEATURE_ACTIVE(AVX2), CPU_FEATURE_ACTIVE(BMI2), text[199]);
	fflush(stdout);
}

int main(void)
{
	print_features();
	while (getchar() != EOF)
		;
	print_features();
	return EXIT_SUCCESS;
}
