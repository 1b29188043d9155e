#include "tls.h"

#include <errno.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

static struct transport transport;
static char shared_key[TLS_KEY_BYTES];

/* OpenSSL reads and writes only memory. So no thread waits for the network while it holds the lock. */
static SSL *session;
static pthread_mutex_t session_lock = PTHREAD_MUTEX_INITIALIZER;

static bool fail(int error)
{
	errno = error;
	return false;
}

static unsigned server_key(SSL *ssl, const char *name, unsigned char *key, unsigned max_key)
{
	(void)ssl;
	(void)name;
	if (max_key < TLS_KEY_BYTES)
		return 0;
	memcpy(key, shared_key, TLS_KEY_BYTES);
	return TLS_KEY_BYTES;
}

static unsigned client_key(SSL *ssl, const char *hint, char *name, unsigned max_name, unsigned char *key,
    unsigned max_key)
{
	snprintf(name, max_name, "fulcrum-job");
	return server_key(ssl, hint, key, max_key);
}

static bool send_records(void)
{
	static char records[64 * 1024];
	int length;

	do {
		pthread_mutex_lock(&session_lock);
		length = BIO_read(SSL_get_wbio(session), records, sizeof(records));
		pthread_mutex_unlock(&session_lock);
	} while (length > 0 && transport.send(records, (size_t)length));
	return length <= 0;
}

static bool receive_record(void)
{
	static unsigned char record[SSL3_RT_MAX_PACKET_SIZE];
	size_t length, stored = 0;

	if (!transport.receive(record, SSL3_RT_HEADER_LENGTH))
		return false;
	length = (size_t)(record[3] << 8 | record[4]);
	if (length > sizeof(record) - SSL3_RT_HEADER_LENGTH)
		return fail(EBADMSG);
	if (!transport.receive(record + SSL3_RT_HEADER_LENGTH, length))
		return false;
	pthread_mutex_lock(&session_lock);
	BIO_write_ex(SSL_get_rbio(session), record, SSL3_RT_HEADER_LENGTH + length, &stored);
	pthread_mutex_unlock(&session_lock);
	return stored > 0 || fail(ENOMEM);
}

static bool create_session(bool client)
{
	SSL_CTX *context;

	/* Other threads still use the library while the process exits. */
	OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT | OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
	context = SSL_CTX_new(TLS_method());
	session = context == NULL ? NULL : SSL_new(context);
	SSL_CTX_free(context);
	if (session == NULL)
		return false;
	SSL_set_bio(session, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
	if (client) {
		SSL_set_psk_client_callback(session, client_key);
		SSL_set_connect_state(session);
	} else {
		SSL_set_psk_server_callback(session, server_key);
		SSL_set_accept_state(session);
	}
	return SSL_get_rbio(session) != NULL && SSL_get_wbio(session) != NULL && SSL_set_num_tickets(session, 0) &&
	    SSL_set_min_proto_version(session, TLS1_3_VERSION) &&
	    SSL_set_ciphersuites(session, "TLS_AES_128_GCM_SHA256");
}

bool tls_start(struct transport connection, const char key[TLS_KEY_BYTES], bool client)
{
	int state;

	transport = connection;
	memcpy(shared_key, key, TLS_KEY_BYTES);
	if (!create_session(client))
		return fail(ENOMEM);
	do {
		state = SSL_get_error(session, SSL_do_handshake(session));
		if (!send_records() || (state == SSL_ERROR_WANT_READ && !receive_record()))
			return false;
	} while (state == SSL_ERROR_WANT_READ);
	/* The session counts as reused only if the peer has used the key, and not some certificate. */
	return (state == SSL_ERROR_NONE && SSL_session_reused(session)) || fail(EKEYREJECTED);
}

bool tls_send(const void *header, size_t header_length, const void *payload, size_t length)
{
	size_t written;
	bool encrypted;

	pthread_mutex_lock(&session_lock);
	encrypted = SSL_write_ex(session, header, header_length, &written) &&
	    (length == 0 || SSL_write_ex(session, payload, length, &written));
	pthread_mutex_unlock(&session_lock);
	return encrypted ? send_records() : fail(EPROTO);
}

bool tls_receive(void *bytes, size_t length)
{
	for (size_t done = 0; done < length;) {
		size_t got;
		int state;

		pthread_mutex_lock(&session_lock);
		state = SSL_get_error(session, SSL_read_ex(session, (char *)bytes + done, length - done, &got));
		pthread_mutex_unlock(&session_lock);
		if (state == SSL_ERROR_NONE)
			done += got;
		else if (state != SSL_ERROR_WANT_READ)
			return fail(EBADMSG);
		else if (!receive_record())
			return false;
	}
	return true;
}
