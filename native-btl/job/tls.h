/*
 * TLS 1.3 for the connection of a job. Both ends prove that they know the key in the job's ticket, so neither needs a
 * certificate or a runtime. One thread may send while another receives. All functions return false with errno.
 */
#ifndef FULCRUM_TLS_H
#define FULCRUM_TLS_H

#include <stdbool.h>
#include <stddef.h>

/* Length of the key: 128 random bits as hexadecimal digits. */
#define TLS_KEY_BYTES 32

/* The connection that carries the records. Both functions transfer all bytes, or fail. */
struct transport {
	bool (*send)(const void *bytes, size_t length);
	bool (*receive)(void *bytes, size_t length);
};

/* Performs the handshake. Fails with EKEYREJECTED if the peer does not prove that it has the key. */
bool tls_start(struct transport connection, const char key[TLS_KEY_BYTES], bool client);

/* Sends a header and a payload together. */
bool tls_send(const void *header, size_t header_length, const void *payload, size_t length);

/* Receives exactly `length` bytes. Fails with EBADMSG if a record was changed. */
bool tls_receive(void *bytes, size_t length);

#endif
