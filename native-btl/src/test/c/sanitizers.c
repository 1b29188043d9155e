/* Configures AddressSanitizer and UBSan in the programs that build-sanitized.sh builds. Tests cannot pass options in
 * the environment, because many programs start without one. SanitizerReports.java reads the reports. */
#define REPORTS "log_path=/var/tmp/fulcrum-sanitizer"

/* The check for leaks uses ptrace, and the programs leave their memory to the kernel on purpose. */
const char *__asan_default_options(void)
{
	return REPORTS ":detect_leaks=0:allocator_may_return_null=1";
}

const char *__ubsan_default_options(void)
{
	return REPORTS ":print_stacktrace=1";
}
