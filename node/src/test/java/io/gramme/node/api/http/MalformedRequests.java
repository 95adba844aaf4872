package io.gramme.node.api.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * Generates malformed but complete requests: the head is terminated, and the body has its declared length. A node can
 * therefore respond to each immediately, and a missing response is a bug.
 */
final class MalformedRequests {
    private static final String[] METHODS = {
        "GET", "PUT", "POST", "DELETE", "HEAD", "PATCH", "OPTIONS", "TRACE", "get", "G\u00c9T", "BREW", "A".repeat(300)
    };
    private static final String[] VALID_METHODS = {"GET", "PUT", "POST", "DELETE", "HEAD", "PATCH"};
    private static final String[] VALID_VERSIONS = {"HTTP/1.1"};
    private static final String[] PATHS = {
        "/v1/kv/b/k",
        "/v1/kv/b",
        "/v1/kv/",
        "/v1/kv",
        "/v1/kv/b/k/l",
        "/v1/kv/%/k",
        "/v1/kv/b/%zz",
        "/v1/kv/b/%00%FF",
        "/v1/kv//k",
        "/v1/kv/b/..",
        "/v1/kv/b/" + "k".repeat(1025),
        "/v1/kv/" + "b".repeat(129) + "/k",
        "/v1/kv/b/" + "%41".repeat(6_000),
        "/v1/batch",
        "/v1/buckets",
        "/v1/buckets/b",
        "/v1/buckets/%",
        "/v1/locate/b",
        "/v1/locate/b/k",
        "/v1/ring",
        "/v1/admin/cluster",
        "/v1/admin/members/n9",
        "/v1/admin/explain/b/k",
        "/v1/admin/explain/%/%",
        "/v1/admin/tasks/none",
        "/v1/admin/config",
        "/v1/admin/loglevel",
        "/health/live",
        "/metrics",
        "/",
        "//",
        "*",
        "http://elsewhere/v1/kv/b/k",
        "/\u0001",
        "/v1/kv/b/k#fragment"
    };
    private static final String[] QUERIES = {
        "",
        "?",
        "?r=0",
        "?r=99999999999",
        "?r=1&r=2",
        "?w=x",
        "?timeout=1ms",
        "?timeout=-1",
        "?ttl=9999999d",
        "?%",
        "?=",
        "?&&&",
        "?limit=1001",
        "?cursor=AAAA",
        "?prefix=%FF%",
        "?sibling=x",
        "?siblings=maybe",
        "?force",
        "?returnbody=2",
        "?" + "a=b&".repeat(500),
        "?consistent=perhaps",
        "?\u00e9=\u00e9"
    };
    private static final String[] HEADER_NAMES = {
        "Content-Type",
        "Accept",
        "If-Match",
        "If-None-Match",
        "Gramme-Context",
        "Gramme-Read-After",
        "Idempotency-Key",
        "Gramme-Meta-X",
        "Prefer",
        "Authorization",
        "Content-Encoding",
        "Expect",
        "Range",
        "Cookie",
        "Upgrade",
        "TE",
        "X\u00e9",
        "Gramme-Meta-",
        "Connection",
        "Host"
    };
    private static final String[] HEADER_VALUES = {
        "",
        "*",
        "*/*",
        "\"",
        "W/",
        ",,,",
        "AAAA",
        "=",
        "q",
        "a;q=x",
        "wait=1",
        "wait=0",
        "Bearer x",
        "Basic",
        "100-continue",
        "\u0001\u0002",
        "\u00ff\u00fe",
        "x".repeat(5_000),
        "bytes=0-",
        "h2c",
        "text/plain; charset=nonsense",
        "keep-alive",
        "../..",
        "application/vnd.gramme.siblings+json;q=0",
        "\t",
        "\u007f"
    };
    private static final String[] BODIES = {
        "",
        "{}",
        "[]",
        "{",
        "null",
        "7",
        "{\"operations\":[{}]}",
        "{\"operations\":[{\"op\":\"get\",\"bucket\":7,\"key\":[]}]}",
        "{\"operations\":[{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\",\"text\":\"v\",\"contentType\":\"\\u0000\"}]}",
        "{\"r\":-1}",
        "{\"siblings\":\"many\"}",
        "{\"level\":{}}",
        "\u0000\u0001\u0002",
        "[".repeat(3_000),
        "{\"a\":".repeat(2_000),
        "{\"ttl\":1e999}",
        "\"" + "x".repeat(20_000) + "\""
    };
    private static final String[] VERSIONS = {"HTTP/1.0", "HTTP/9.9", "HTTP/2.0", "http/1.1", ""};

    private final Random random;

    MalformedRequests(Random random) {
        this.random = random;
    }

    private String pick(String[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns a valid value nine times in ten, because a request with one fault gets further than one with five. */
    private String pickMostlyValid(String[] valid, String[] invalid) {
        return pick(random.nextInt(10) == 0 ? invalid : valid);
    }

    byte[] next() {
        return switch (random.nextInt(8)) {
            case 0 -> randomBytes();
            case 1 -> flipBits(request());
            case 2 -> chunked();
            case 3 -> invalidHeaders();
            default -> request();
        };
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[1 + random.nextInt(200)];
        random.nextBytes(bytes);
        return concat(bytes, "\r\n\r\n\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
    }

    private byte[] request() {
        byte[] body = pick(BODIES).getBytes(StandardCharsets.ISO_8859_1);
        StringBuilder head = head();
        head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
        return concat(head.toString().getBytes(StandardCharsets.ISO_8859_1), body);
    }

    private StringBuilder head() {
        StringBuilder head = new StringBuilder();
        String path = random.nextInt(3) == 0 ? pick(PATHS) : PATHS[random.nextInt(2)];
        head.append(pickMostlyValid(VALID_METHODS, METHODS)).append(' ').append(path);
        head.append(random.nextBoolean() ? "" : pick(QUERIES))
                .append(' ')
                .append(pickMostlyValid(VALID_VERSIONS, VERSIONS));
        head.append("\r\nHost: localhost\r\n");
        for (int headers = random.nextInt(5); headers > 0; headers--) {
            String name = pick(HEADER_NAMES);
            String value = name.equals("Prefer") ? "wait=1" : pick(HEADER_VALUES);
            head.append(name)
                    .append(random.nextInt(20) == 0 ? "" : ": ")
                    .append(value)
                    .append("\r\n");
        }
        return head;
    }

    /** Flips random bits in the head, and appends empty lines so that the head is still terminated. */
    private byte[] flipBits(byte[] request) {
        byte[] bytes = request.clone();
        for (int flips = 1 + random.nextInt(8); flips > 0; flips--) {
            int index = random.nextInt(Math.min(bytes.length, 120));
            bytes[index] ^= (byte) (1 << random.nextInt(8));
        }
        return concat(bytes, "\r\n\r\n\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
    }

    private byte[] chunked() {
        String[] chunks = {
            "0\r\n\r\n",
            "5\r\nhello\r\n0\r\n\r\n",
            "zz\r\n\r\n\r\n",
            "-1\r\n\r\n\r\n",
            "ffffffffffffffff\r\n\r\n\r\n",
            "5;x=y\r\nhello\r\n0\r\nTrailer: t\r\n\r\n",
            "\r\n\r\n\r\n"
        };
        StringBuilder head =
                head().append("Transfer-Encoding: ").append(random.nextInt(4) == 0 ? "nonsense" : "chunked");
        head.append("\r\n\r\n").append(pick(chunks));
        return head.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private byte[] invalidHeaders() {
        String[] lines = {
            "Content-Length: 0\r\nContent-Length: 1",
            "Content-Length: -1",
            "Content-Length: many",
            "Content-Length: 0, 0",
            "Content-Length: 99999999999999999999",
            " folded: yes",
            "Content-Length: +0",
            "Content-Length: 0\r\nTransfer-Encoding: chunked",
            ": nothing",
            "no colon at all",
            "X: y\nZ: w",
            "Host: a\r\nHost: b"
        };
        StringBuilder head = head().append(pick(lines)).append("\r\n\r\n0\r\n\r\n");
        return head.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(first);
        out.writeBytes(second);
        return out.toByteArray();
    }
}
