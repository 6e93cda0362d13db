/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_test.c - Test the parsers for proxies: addresses, no_proxy, credentials and answers.
 *
 * Each also reads seeded mutations of its examples. */
#include "tests/store/store_fixture.h"

#include "daemon/io/proxy/handshake.h"
#include "proto/base/proxy_bypass.h"
#include "proto/trouble.h"

#include <sys/socket.h>

#define BYTES(text) { (const uint8_t *)(text), sizeof(text) - 1 }
#define MUTATIONS 300
#define MUTATED_SIZE 700

static uint32_t draw(void)
{
    static uint64_t seed = 1;

    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(seed >> 33);
}

/* Replace, repeat or cut off bytes. The result also ends with a NUL. */
static struct slice mutate(struct slice example, char out[MUTATED_SIZE])
{
    static const char special[] = ":@/[]%,. \r\n\"0\xff";
    size_t size = example.size;

    memcpy(out, example.data, size);
    for (uint32_t edits = 1 + draw() % 3; edits > 0 && size > 0; edits--) {
        const size_t at = draw() % size;
        const size_t more = draw() % (MUTATED_SIZE - size);
        const uint32_t kind = draw() % 6;

        if (kind == 0) {
            size = at;
        } else if (kind == 1) {
            memmove(out + at + more, out + at, size - at);
            memset(out + at, out[at], more);
            size += more;
        } else {
            out[at] = (char)(kind == 2 ? (char)draw() : special[draw() % sizeof special]);
        }
    }
    out[size] = '\0';
    return slice_of(out, size);
}

static void test_addresses(void **state)
{
    static const struct {
        const char *text, *address, *user, *password; /* no address: rejected */
    } cases[] = {
        { "proxy:3128", "http://proxy:3128", "", "" },
        { "HTTP://p.example.org", "http://p.example.org:1080", "", "" },
        { "socks5://[2001:db8::1]:9050/", "socks5h://[2001:db8::1]:9050", "", "" },
        { "socks5h://a%5Cb:p%40%3a%zz@192.0.2.1:65535", "socks5h://192.0.2.1:65535", "a\\b",
          "p@:%zz" },
        { "a@b.org:p://w@proxy:1", "http://proxy:1", "a@b.org", "p://w" },
        { "http://ana@proxy:1", "http://proxy:1", "ana", "" },
        { .text = "https://proxy:443" },
        { .text = "socks4://proxy" },
        { .text = "http://proxy:0" },
        { .text = "http://proxy:65536" },
        { .text = "http://proxy/wpad.dat" },
        { .text = "2001:db8::1" },
        { .text = "[proxy]:1" },
        { .text = "a:b%0d%0aHost@proxy" },
        { .text = "a:b%00c@proxy" },
        { .text = "http://" },
    };
    struct proxy_credentials credentials;
    struct proxy_address address;
    struct proxy_address again;
    char text[ADDRESS_SIZE];
    char mutated[MUTATED_SIZE];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *wrong = proxy_address_parse(cases[i].text, &address, &credentials);

        assert_int_equal(wrong == NULL, cases[i].address != NULL);
        if (wrong == NULL) {
            proxy_address_format(&address, text);
            assert_string_equal(text, cases[i].address);
            assert_string_equal(credentials.user, cases[i].user);
            assert_string_equal(credentials.password, cases[i].password);
        }
        for (int round = 0; round < MUTATIONS; round++) {
            (void)mutate(slice_of_text(cases[i].text), mutated);
            if (proxy_address_parse(mutated, &address, &credentials) != NULL)
                continue;
            proxy_address_format(&address, text);
            assert_null(strpbrk(text, "@\" \r\n#"));
            assert_null(proxy_address_parse(text, &again, &credentials));
            assert_string_equal(again.host, address.host);
            assert_int_equal(again.port, address.port);
        }
    }
}

static void test_no_proxy(void **state)
{
    static const struct {
        const char *list, *host;
        bool matches;
    } cases[] = {
        { "", "hq.example.org", false },
        { "*", "hq.example.org", true },
        { "a,*", "hq.example.org", false },
        { "example.org", "hq.example.org", true },
        { "*.example.org", "hq.example.org", true },
        { "a , .EXAMPLE.org.", "example.org", true },
        { "example.org", "example.org.", true },
        { "example.org", "badexample.org", false },
        { "hq.example.org", "example.org", false },
        { ".", "example.org", false },
        { "2.1", "192.0.2.1", false },
        { "192.0.2.1", "192.0.2.1", true },
        { "192.0.2.1", "192.0.2.10", false },
        { "10.16.0.0/12", "10.31.255.1", true },
        { "10.16.0.0/12", "10.32.0.1", false },
        { "10.0.0.0/33,10.0.0.0/,10.0.0.0/x", "10.0.0.0", false },
        { "0.0.0.0/0", "2001:db8::1", false },
        { "2001:db8::/32", "2001:DB8:0::7", true },
        { "[::1]", "::1", true },
        { PROXY_BYPASS_LOOPBACK, "127.8.9.1", true },
        { PROXY_BYPASS_LOOPBACK, "::ffff:127.0.0.1", true },
        { PROXY_BYPASS_LOOPBACK, "hq.localhost", true },
        { PROXY_BYPASS_LOOPBACK, "127.example.org", false },
    };
    char mutated[MUTATED_SIZE];
    char list[MUTATED_SIZE + 32];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        assert_int_equal(proxy_bypass_matches(cases[i].list, cases[i].host), cases[i].matches);
        for (int round = 0; round < MUTATIONS; round++) { /* no entry hides a later one */
            (void)mutate(slice_of_text(cases[i].list), mutated);
            (void)snprintf(list, sizeof list, "%s,%s", mutated, cases[i].host);
            assert_true(proxy_bypass_matches(list, cases[i].host));
        }
    }
}

static void test_credentials(void **state)
{
    static const struct {
        struct slice file;
        const char *cause; /* NULL: the file means ana and "p w:d" */
    } cases[] = {
        { BYTES("ana:p w:d"), NULL },
        { BYTES("\xef\xbb\xbf"
                "ana:p w:d\r\n"),
          NULL },
        { BYTES("\nana:p w:d\r\r\n \t\n"), NULL },
        { BYTES("\r\n"), "empty" },
        { BYTES("\xff\xfe"
                "a\0:\0b\0"),
          "UTF-16" },
        { BYTES("\0a\0:\0b"), "UTF-16" },
        { BYTES("ana\npassword\n"), "more than one line" },
        { BYTES("ana password"), "no colon" },
        { BYTES(":password"), "missing" },
        { BYTES("ana:password \r\n"), "space" },
        { BYTES("ana: password"), "space" },
        { BYTES("ana:password\xc2\xa0"), "space" },
        { BYTES("\"ana:password\""), "quotation" },
        { BYTES("ana:caf\xe9"), "UTF-8" },
        { BYTES("ana:password\x1a"), "control" },
        { BYTES("http://ana:password@proxy"), "address" },
    };
    struct proxy_credentials credentials;
    char mutated[MUTATED_SIZE];
    char line[2 * PROXY_SECRET_SIZE];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *wrong = proxy_credentials_parse(cases[i].file, &credentials);

        if (cases[i].cause != NULL) {
            assert_true(wrong != NULL && strstr(wrong, cases[i].cause) != NULL);
        } else {
            assert_null(wrong);
            assert_string_equal(credentials.user, "ana");
            assert_string_equal(credentials.password, "p w:d");
        }
        for (int round = 0; round < MUTATIONS; round++) {
            if (proxy_credentials_parse(mutate(cases[i].file, mutated), &credentials) != NULL)
                continue;
            (void)snprintf(line, sizeof line, "%s:%s", credentials.user, credentials.password);
            assert_non_null(strstr(mutated, line));
            assert_null(strpbrk(line, "\r\n"));
        }
    }
}

/* --- handshakes --------------------------------------------------------------------------- */

static const struct proxy_credentials nobody;
static const struct proxy_credentials ana = { "ana", "pw" };

struct exchange {
    enum trouble trouble;
    char sent[1024];
    size_t sent_size;
    char left[8]; /* the start of what the handshake did not read */
};

/* Run a handshake with a proxy that sends `answer` and then hangs up or stays silent. */
static struct exchange exchange(struct proxy_request request, struct slice answer, bool silent)
{
    struct exchange out = { 0 };
    ssize_t size;
    int ends[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
    assert_int_equal(write(ends[1], answer.data, answer.size), answer.size);
    if (!silent)
        assert_int_equal(shutdown(ends[1], SHUT_WR), 0);
    request.port = 443;
    request.timeout_ms = silent ? 30 : PROXY_ANSWER_MS;
    out.trouble = proxy_handshake(ends[0], &request);
    size = read(ends[1], out.sent, sizeof out.sent - 1);
    out.sent_size = size > 0 ? (size_t)size : 0;
    if (read(ends[0], out.left, sizeof out.left - 1) < 0)
        out.left[0] = '\0';
    close(ends[0]);
    close(ends[1]);
    return out;
}

#define CHALLENGE "HTTP/1.1 407 No\r\nproxy-authenticate: "

static void test_answers(void **state)
{
    static const struct {
        enum proxy_kind kind;
        enum trouble trouble;
        const struct proxy_credentials *credentials;
        struct slice answer;
    } cases[] = {
        { PROXY_HTTP, TROUBLE_NONE, &nobody, BYTES("HTTP/1.0 200 OK\r\nVia: x\r\n\r\nHQ") },
        { PROXY_HTTP, TROUBLE_NONE, &ana, BYTES("HTTP/1.1 100 Go\n\nHTTP/1.1 204\n\nHQ") },
        { PROXY_HTTP, TROUBLE_PROXY_LOGIN, &nobody, BYTES(CHALLENGE "NTLM, basic\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_PASSWORD, &ana, BYTES(CHALLENGE "Basic realm=x\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_PASSWORD, &ana, BYTES("HTTP/1.0 401 No\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_METHOD, &ana,
          BYTES(CHALLENGE "Digest realm=\"a, Basic b\"\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_FORBIDS, &ana, BYTES("HTTP/1.1 403 No\r\nServer") },
        { PROXY_HTTP, TROUBLE_PROXY_TARGET, &ana, BYTES("HTTP/1.1 503 No\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_INVALID, &ana, BYTES("HTTP/1.1 405 No\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_INVALID, &ana, BYTES("HTTP/1.1 2000 OK\r\n\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_INVALID, &ana, BYTES("HTTP/1.1 200 OK\r\n") },
        { PROXY_HTTP, TROUBLE_PROXY_INVALID, &ana, BYTES("\x15\3\3\0\2\2\x32") },
        { PROXY_SOCKS5, TROUBLE_NONE, &nobody, BYTES("\5\0\5\0\0\1abcdppHQ") },
        { PROXY_SOCKS5, TROUBLE_NONE, &ana, BYTES("\5\2\1\0\5\0\0\3\2abppHQ") },
        { PROXY_SOCKS5, TROUBLE_NONE, &ana, BYTES("\5\0\5\0\0\4abcdefghijklmnopppHQ") },
        { PROXY_SOCKS5, TROUBLE_PROXY_LOGIN, &nobody, BYTES("\5\xff") },
        { PROXY_SOCKS5, TROUBLE_PROXY_METHOD, &ana, BYTES("\5\xff") },
        { PROXY_SOCKS5, TROUBLE_PROXY_PASSWORD, &ana, BYTES("\5\2\1\1") },
        { PROXY_SOCKS5, TROUBLE_PROXY_FORBIDS, &ana, BYTES("\5\0\5\2") },
        { PROXY_SOCKS5, TROUBLE_PROXY_TARGET, &ana, BYTES("\5\0\5\4") },
        { PROXY_SOCKS5, TROUBLE_PROXY_INVALID, &ana, BYTES("\5\0\5\0\0\7abcdpp") },
        { PROXY_SOCKS5, TROUBLE_PROXY_INVALID, &ana, BYTES("HTTP/1.1 400 No\r\n\r\n") },
    };
    char mutated[MUTATED_SIZE];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct proxy_request request = { .kind = cases[i].kind,
                                               .credentials = cases[i].credentials,
                                               .host = "hq.example.org" };
        struct exchange result = exchange(request, cases[i].answer, false);

        assert_string_equal(trouble_word(result.trouble), trouble_word(cases[i].trouble));
        if (result.trouble == TROUBLE_NONE)
            assert_string_equal(result.left, "HQ");
        for (int round = 0; round < MUTATIONS; round++) {
            result = exchange(request, mutate(cases[i].answer, mutated), false);
            if (result.trouble != TROUBLE_NONE)
                assert_true(trouble_is_of_proxy(result.trouble));
            else
                assert_int_equal(mutated[0], request.kind == PROXY_HTTP ? 'H' : 5);
        }
    }
}

static void test_requests(void **state)
{
    static const char socks[] = "\5\2\0\2\1\3ana\2pw\5\1\0\3\2hq\1\xbb";
    const struct slice accepted = BYTES("\5\2\1\0");
    struct proxy_request request = { .kind = PROXY_HTTP, .credentials = &ana, .host = "::1" };
    struct exchange result = exchange(request, slice_of_text(""), false);

    (void)state;
    assert_string_equal(result.sent, "CONNECT [::1]:443 HTTP/1.1\r\nHost: [::1]:443\r\n"
                                     "User-Agent: chapterd\r\n"
                                     "Proxy-Authorization: Basic YW5hOnB3\r\n\r\n");
    request.host = "hq\r\nX: y";
    assert_int_equal(exchange(request, slice_of_text(""), false).sent_size, 0);
    request.kind = PROXY_SOCKS5;
    request.host = "hq";
    result = exchange(request, accepted, false);
    assert_int_equal(result.sent_size, sizeof socks - 1);
    assert_memory_equal(result.sent, socks, sizeof socks - 1);
}

static void test_answers_are_bounded(void **state)
{
    static char endless[PROXY_HEADER_MAX + 64];
    struct proxy_request request = { .kind = PROXY_HTTP, .credentials = &ana, .host = "hq" };

    (void)state;
    (void)snprintf(endless, sizeof endless, "HTTP/1.1 200 OK\r\nX: %0*d\r\n\r\n",
                   PROXY_HEADER_MAX, 0);
    assert_int_equal(exchange(request, slice_of_text(endless), false).trouble,
                     TROUBLE_PROXY_INVALID);
    assert_int_equal(exchange(request, slice_of_text("HTTP/1.1 2"), true).trouble,
                     TROUBLE_PROXY_SILENT);
    request.kind = PROXY_SOCKS5;
    assert_int_equal(exchange(request, slice_of_text(""), true).trouble, TROUBLE_PROXY_INVALID);
}

static void test_unreadable_credentials(void **state)
{
    struct proxy_credentials credentials;

    (void)state;
    assert_string_equal(proxy_credentials_read("", &credentials), "the file does not exist");
    assert_string_equal(proxy_credentials_read("/", &credentials),
                        "the path names a directory");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_unreadable_credentials),
        cmocka_unit_test(test_addresses),
        cmocka_unit_test(test_no_proxy),
        cmocka_unit_test(test_credentials),
        cmocka_unit_test(test_answers),
        cmocka_unit_test(test_requests),
        cmocka_unit_test(test_answers_are_bounded),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
