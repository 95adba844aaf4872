package io.gramme.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The requests of S3 that a backup needs, on a map of objects. Lists have short pages. */
final class S3Bucket {
    static final int PAGE_NAMES = 6;

    /** @param range the value of the header, or {@code null} */
    record Request(String method, URI uri, String range, byte[] body) {
        /** The name of the object, which is empty for a list. */
        String name() {
            return uri.getPath().replaceFirst("^/[^/]*/?", "");
        }

        boolean isList() {
            return name().isEmpty();
        }
    }

    /** @param headers lines that end with CRLF */
    record Response(int status, String headers, byte[] body) {
        static Response error(int status, String code) {
            return new Response(status, "", ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
        }

        byte[] bytes() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.writeBytes(("HTTP/1.1 " + status + " X\r\nConnection: close\r\n" + headers + "Content-Length: "
                            + body.length + "\r\n\r\n")
                    .getBytes(ISO_8859_1));
            bytes.writeBytes(body);
            return bytes.toByteArray();
        }
    }

    final NavigableMap<String, byte[]> objects;
    /** The response to an overwrite or a delete, or {@code null} if they are allowed. */
    volatile Response lock;

    S3Bucket(NavigableMap<String, byte[]> objects) {
        this.objects = objects;
    }

    Response handle(Request request) {
        byte[] object = objects.get(request.name());
        if (request.method.equals("GET")) {
            return request.isList() ? list(request.uri) : read(object, request.range);
        } else if (object != null && lock != null) {
            return lock;
        }
        objects.compute(request.name(), (name, old) -> request.method.equals("PUT") ? request.body : null);
        return new Response(200, "", new byte[0]);
    }

    private static Response read(byte[] object, String range) {
        if (object == null) {
            return Response.error(404, "NoSuchKey");
        } else if (range == null) {
            return new Response(200, "", object);
        }
        String[] bounds = range.split("[=-]");
        int first = Integer.parseInt(bounds[1]);
        int last = Math.min(Integer.parseInt(bounds[2]), object.length - 1);
        return first > last
                ? Response.error(416, "InvalidRange")
                : new Response(
                        206,
                        "Content-Range: bytes " + first + "-" + last + "/" + object.length + "\r\n",
                        Arrays.copyOfRange(object, first, last + 1));
    }

    private Response list(URI uri) {
        Map<String, String> query = new HashMap<>();
        for (String parameter : uri.getQuery().split("&")) {
            String[] parts = (parameter + "=").split("=", -1);
            query.put(parts[0], parts[1]);
        }
        String prefix = Objects.toString(query.get("prefix"), "");
        NavigableMap<String, String> rows = new TreeMap<>();
        objects.subMap(prefix, prefix + Character.MAX_VALUE).forEach((name, bytes) -> {
            int slash = query.containsKey("delimiter") ? name.indexOf('/', prefix.length()) : -1;
            if (slash < 0) {
                rows.put(name, "<Contents><Key>" + name + "</Key><Size>" + bytes.length + "</Size></Contents>");
            } else {
                String directory = name.substring(0, slash + 1);
                rows.put(directory, "<CommonPrefixes><Prefix>" + directory + "</Prefix></CommonPrefixes>");
            }
        });
        List<String> names = List.copyOf(rows.tailMap(query.getOrDefault("continuation-token", ""), false)
                .keySet());
        boolean isTruncated = names.size() > PAGE_NAMES;
        StringBuilder page = new StringBuilder("<ListBucketResult><Name>acme</Name>");
        page.append("<IsTruncated>").append(isTruncated).append("</IsTruncated>");
        if (isTruncated) {
            page.append("<NextContinuationToken>" + names.get(PAGE_NAMES - 1) + "</NextContinuationToken>");
        }
        names.stream().limit(PAGE_NAMES).map(rows::get).forEach(page::append);
        return new Response(200, "", (page + "</ListBucketResult>").getBytes(UTF_8));
    }
}
