#define _GNU_SOURCE
#include "channel.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAGIC 0x4C46
#define VERSION 1
#define PURPOSE_JOB 5
#define NUMBER_BYTES 32
#define SETUP_SECONDS 20
#define PROBE_SECONDS 15
#define MAX_PROBES 19

struct header {
	uint16_t magic;
	uint8_t version;
	uint8_t type;
	uint32_t length;
	int64_t sequence;
};

static int peer = -1;
static pthread_mutex_t send_lock = PTHREAD_MUTEX_INITIALIZER;

static void set_option(int level, int name, int value)
{
	setsockopt(peer, level, name, &value, sizeof(value));
}

static void set_timeout(int seconds)
{
	struct timeval timeout = {.tv_sec = seconds};

	setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(peer, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
}

void channel_adopt(int socket)
{
	peer = fcntl(socket, F_DUPFD_CLOEXEC, STREAMS); /* the socket must not take the place of a closed stream */
	close(socket);
	set_option(IPPROTO_TCP, TCP_NODELAY, 1);
	set_option(SOL_SOCKET, SO_KEEPALIVE, 1);
	set_option(IPPROTO_TCP, TCP_KEEPIDLE, PROBE_SECONDS);
	set_option(IPPROTO_TCP, TCP_KEEPINTVL, PROBE_SECONDS);
	set_option(IPPROTO_TCP, TCP_KEEPCNT, MAX_PROBES);
	set_option(IPPROTO_TCP, TCP_USER_TIMEOUT, 0); /* a stopped fulcrum-run may leave data unread for hours */
	set_timeout(SETUP_SECONDS);
}

void channel_wait_without_timeout(void)
{
	set_timeout(0);
}

void channel_cut(void)
{
	shutdown(peer, SHUT_RDWR);
}

void channel_close(void)
{
	close(peer);
	peer = -1;
}

static bool send_all(const void *bytes, size_t length)
{
	while (length > 0) {
		ssize_t sent = send(peer, bytes, length, MSG_NOSIGNAL);

		if (sent < 0 && errno == EINTR)
			continue;
		if (sent < 0)
			return false;
		bytes += sent;
		length -= (size_t)sent;
	}
	return true;
}

static bool receive_all(void *bytes, size_t length)
{
	while (length > 0) {
		ssize_t got = recv(peer, bytes, length, 0);

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0) {
			int error = got == 0 ? ECONNRESET : errno == EAGAIN ? ETIMEDOUT : errno;

			shutdown(peer, SHUT_RDWR); /* a late answer must not pass for the answer to the next request */
			errno = error;
			return false;
		}
		bytes += got;
		length -= (size_t)got;
	}
	return true;
}

static const struct transport transport = {send_all, receive_all};

/* Shows the number of the ticket to the runtime, which then passes the connection to a fulcrum-job. */
static bool open_stream(const char *number)
{
	struct __attribute__((packed)) {
		struct header header;
		uint32_t number_bytes;
		char number[NUMBER_BYTES];
		uint8_t purpose;
		uint8_t may_end_tls;
	} request = {.number_bytes = NUMBER_BYTES, .purpose = PURPOSE_JOB};
	struct header answer;
	uint8_t ends_tls;

	request.header = (struct header){MAGIC, VERSION, FRAME_OPEN, sizeof(request) - sizeof(struct header), 0};
	memcpy(request.number, number, NUMBER_BYTES);
	if (!send_all(&request, sizeof(request)) || !receive_all(&answer, sizeof(answer)))
		return false;
	errno = EPROTO;
	return answer.type == FRAME_OPENED && receive_all(&ends_tls, sizeof(ends_tls));
}

bool channel_connect(const char *host, const char *port, const char *token)
{
	struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
	struct addrinfo *address;
	bool connected;

	if (strlen(token) != NUMBER_BYTES + TLS_KEY_BYTES || getaddrinfo(host, port, &hints, &address) != 0) {
		errno = EPROTO;
		return false;
	}
	channel_adopt(socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
	connected = connect(peer, address->ai_addr, address->ai_addrlen) == 0;
	if (!connected && errno == EINPROGRESS)
		errno = ETIMEDOUT;
	freeaddrinfo(address);
	return connected && open_stream(token) && tls_start(transport, token + NUMBER_BYTES, true);
}

bool channel_accept(const char key[TLS_KEY_BYTES])
{
	return tls_start(transport, key, false);
}

bool channel_send(enum frame_type type, int64_t number, const void *payload, size_t length)
{
	struct header header = {MAGIC, VERSION, (uint8_t)type, (uint32_t)length, number};
	bool sent;

	pthread_mutex_lock(&send_lock);
	sent = tls_send(&header, sizeof(header), payload, length);
	pthread_mutex_unlock(&send_lock);
	return sent;
}

const struct frame *channel_receive(void)
{
	static struct frame frame;
	struct header header;

	if (!tls_receive(&header, sizeof(header)))
		return NULL;
	if (header.magic != MAGIC || header.version != VERSION || header.length > MAX_PAYLOAD_BYTES) {
		errno = EPROTO;
		return NULL;
	}
	frame.type = header.type;
	frame.number = header.sequence;
	frame.length = header.length;
	frame.payload[frame.length] = '\0';
	return tls_receive(frame.payload, frame.length) ? &frame : NULL;
}

int64_t channel_expect(enum frame_type type)
{
	const struct frame *frame = channel_receive();

	if (frame != NULL && frame->type == type)
		return frame->number;
	if (frame != NULL)
		errno = EPROTO;
	return -1;
}

bool channel_request(enum frame_type type, int64_t number, const char *path)
{
	int64_t error = channel_send(type, number, path, strlen(path)) ? channel_expect(FRAME_RESULT) : -1;

	if (error > 0)
		errno = (int)error;
	return error == 0;
}
