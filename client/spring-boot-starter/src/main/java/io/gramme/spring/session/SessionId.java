package io.gramme.spring.session;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The session id that a browser sends: the session's key, followed by a secret of which only the hash is stored, so
 * read access to the bucket is not enough to forge an id.
 *
 * <p>Changing the id keeps the key and replaces the secret. Requests in flight with the old id still write to the
 * session, but new requests cannot open it with that id.
 */
record SessionId(String key, String secret) {
    private static final int PART_LENGTH = 22;
    private static final Pattern FORMAT = Pattern.compile("[A-Za-z0-9_-]{" + 2 * PART_LENGTH + "}");

    static SessionId create(RandomGenerator random) {
        return new SessionId(randomPart(random), randomPart(random));
    }

    /** Parses an id from an untrusted cookie; returns empty if it is malformed. */
    static Optional<SessionId> parse(String text) {
        return FORMAT.matcher(text).matches()
                ? Optional.of(new SessionId(text.substring(0, PART_LENGTH), text.substring(PART_LENGTH)))
                : Optional.empty();
    }

    /** Returns the key of the session that a session id or a handle refers to, whether or not it opens the session. */
    static Optional<String> keyOf(String text) {
        return parse(text).map(SessionId::key).or(() -> SessionHandles.key(text));
    }

    /** Returns an id with a new secret for the session of the given key. */
    static SessionId renewed(String key, RandomGenerator random) {
        return new SessionId(key, randomPart(random));
    }

    /** Returns 128 random bits as text. */
    private static String randomPart(RandomGenerator random) {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    byte[] hash() {
        return sha256(secret);
    }

    static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean matchesSecret(StoredSession session) {
        return MessageDigest.isEqual(hash(), session.secret().value());
    }

    @Override
    public String toString() {
        return key + secret;
    }
}
