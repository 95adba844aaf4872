package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.transport.RawAnswer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decodes responses: one raw value (200), a JSON document of siblings (300), or no value (404). */
final class ValueDecoder {
    private ValueDecoder() {}

    /**
     * Decodes the response to a GET.
     *
     * @throws GrammeException if the response is an error
     */
    static <V> Siblings<V> siblings(FinalResponse response, Codec<V> codec) {
        RawAnswer raw = response.raw();
        Context context = context(raw);
        String etag = header(raw, "etag");
        Extras regions = regions(raw);
        if (response.isNotFound()) {
            return new Siblings<>(List.of(), context, "", regions);
        }
        if (raw.status() == 200) {
            String type = header(raw, "content-type");
            V value = codec.decode(raw.body(), type);
            Instant modified = HttpDates.parse(header(raw, "last-modified"));
            Extras extras = expiryExtras(header(raw, "gramme-expires"));
            return new Siblings<>(List.of(new Sibling<>(value, "", type, modified, extras)), context, etag, regions);
        }
        if (raw.status() != 300) {
            throw response.exception();
        }
        return new Siblings<>(siblings(json(response), codec), context, etag, regions);
    }

    private static Extras regions(RawAnswer raw) {
        return RegionsReached.extras(raw.header("gramme-regions"));
    }

    /**
     * Merges siblings into one value; empty if there are none.
     *
     * @throws SiblingsException if there are several and no resolver
     */
    static <V> Optional<Versioned<V>> resolve(Siblings<V> siblings, @Nullable Resolver<V> resolver) {
        if (siblings.isEmpty()) {
            return Optional.empty();
        }
        if (siblings.isConflict() && resolver == null) {
            throw new SiblingsException(siblings);
        }
        V value = siblings.isConflict() && resolver != null
                ? resolver.resolve(siblings.all().stream().map(Sibling::value).toList())
                : siblings.all().get(0).value();
        Instant newest = Instant.EPOCH;
        Instant expires = Instant.MAX;
        for (Sibling<V> sibling : siblings.all()) {
            newest = sibling.lastModified().isAfter(newest) ? sibling.lastModified() : newest;
            Instant siblingExpires = sibling.expires();
            expires = siblingExpires != null && siblingExpires.isBefore(expires) ? siblingExpires : expires;
        }
        Extras extras = siblings.extras().with(Sibling.EXPIRY_EXTRAS_KEY, expires.equals(Instant.MAX) ? null : expires);
        return Optional.of(new Versioned<>(value, siblings.context(), siblings.etag(), newest, extras));
    }

    static Json json(FinalResponse response) {
        try {
            return Json.of(response.raw().body());
        } catch (IOException e) {
            throw parseFailure(response, String.valueOf(e.getMessage()));
        }
    }

    static TransportException parseFailure(FinalResponse response, String reason) {
        return new TransportException(
                Failure.local("bad-answer", "the response cannot be parsed: " + reason, Outcome.NONE, true)
                        .withNode(response.node()));
    }

    /**
     * Decodes the response to a list request.
     *
     * @throws GrammeException if the response is not a page of keys
     */
    static <K> KeyPage<K> keys(FinalResponse response, Function<Json, K> entryDecoder) {
        RawAnswer raw = response.raw();
        if (raw.status() != 200) {
            throw response.exception();
        }
        Json page = json(response);
        List<K> keys = new ArrayList<>();
        for (Json entry : page.at("keys").items()) {
            keys.add(entryDecoder.apply(entry));
        }
        Optional<String> next = Optional.of(page.at("cursor").text("")).filter(cursor -> !cursor.isEmpty());
        return completePage(raw, keys, next);
    }

    /** @throws UnavailableException if the node omitted the keys of some partitions */
    static <K> KeyPage<K> completePage(RawAnswer raw, List<K> keys, Optional<String> next) {
        if (header(raw, "gramme-coverage").equals("partial")) {
            throw new UnavailableException(Failure.local(
                    "partial-coverage", "too few owners of some partition responded", Outcome.NONE, true));
        }
        return new KeyPage<>(keys, next, true);
    }

    /** Returns the key of an entry in a list. */
    static byte[] key(Json entry) {
        return entry.at("keyBase64").isMissing()
                ? entry.text(entry.at("key").text("")).getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(entry.at("keyBase64").text(""));
    }

    /** Returns the sort key of an entry in a list, which is empty for a plain key. */
    static byte[] sortKey(Json entry) {
        return entry.at("sortBase64").isMissing()
                ? entry.at("sort").text("").getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(entry.at("sortBase64").text(""));
    }

    /** Decodes the siblings in a 300 response or a batch result. */
    static <V> List<Sibling<V>> siblings(Json json, Codec<V> codec) {
        return JsonSibling.decodeAll(json.at("siblings").reader(), codec);
    }

    /**
     * Decodes the response to a PUT, POST or DELETE.
     *
     * @throws GrammeException if the response is an error
     */
    static WriteResult writeResult(FinalResponse response) {
        RawAnswer raw = response.raw();
        if (raw.status() < 200 || raw.status() >= 300) {
            throw response.exception();
        }
        String durable = header(raw, "gramme-durable");
        return new WriteResult(
                context(raw),
                header(raw, "etag"),
                number(durable, 0),
                namedNumber(durable, "owners="),
                namedNumber(durable, "hinted="),
                header(raw, "gramme-request-id"),
                regions(raw));
    }

    private static int namedNumber(String headerValue, String name) {
        int index = headerValue.indexOf(name);
        return index < 0 ? 0 : number(headerValue, index + name.length());
    }

    /** Parses the number that ends at the next semicolon; returns 0 unless it is a small integer. */
    private static int number(String headerValue, int from) {
        int end = headerValue.indexOf(';', from);
        String digits = headerValue
                .substring(from, end < 0 ? headerValue.length() : end)
                .strip();
        int number = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit < 0 || digit > 9 || i > 4) {
                return 0;
            }
            number = 10 * number + digit;
        }
        return number;
    }

    /** Parses a version or a fencing token; returns 0 unless the text is a positive number. */
    static long parseVersion(String text) {
        try {
            return text.isEmpty() ? 0 : Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    static Context context(RawAnswer raw) {
        return new Context(header(raw, "gramme-context"));
    }

    static String header(RawAnswer raw, String name) {
        @Nullable String value = raw.header(name);
        return value == null ? "" : value;
    }

    static Extras expiryExtras(String text) {
        return text.isEmpty() ? Extras.NONE : Extras.NONE.with(Sibling.EXPIRY_EXTRAS_KEY, parseInstant(text));
    }

    static Instant parseInstant(String text) {
        try {
            return HttpDates.parseIso(text);
        } catch (DateTimeException e) {
            return Instant.EPOCH;
        }
    }
}
