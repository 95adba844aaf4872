package io.gramme.node.store.terms;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.SipHash;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The bucket, fields and extractor of a secondary index, which determine its entries. It has no name: two names for the same
 * fields share their entries, and a name that nodes define differently cannot mix them. Immutable.
 */
public final class IndexSpec {
    public static final int MAX_FIELDS = 3;
    public static final int MAX_POINTER_BYTES = 256;

    /** A fixed, non-secret key, because every node must compute the same id. */
    private static final SipHash ID_HASH = SipHash.withKey(0x4772616d6d650004L, 0x696e646578206964L);

    private static final Pattern INVALID_ESCAPE = Pattern.compile("~(?![01])");

    private final Extractor extractor;
    private final byte[] bucket;
    private final List<String> fields;
    private final List<List<String>> paths;
    private final byte[] encoded;
    private final long id;

    /**
     * The rules that derive terms from a record. Any change of a record's terms needs a new constant and feature level,
     * because stored entries were derived by the old rules. The codes are stored.
     */
    public enum Extractor {
        /** The only one below feature level 6. A pointer that meets an array before its end matches nothing. */
        OBJECTS_ONLY(1),
        /** Pointers enter arrays, and siblings and removed elements count less towards the limit of terms. */
        STANDARD(2),
        /** Like {@link #STANDARD}, with {@linkplain CaseFolding folded} strings. */
        IGNORE_CASE(3);

        private final int code;

        Extractor(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** @throws IllegalArgumentException if the code is unknown */
        public static Extractor ofCode(int code) {
            return Arrays.stream(values())
                    .filter(extractor -> extractor.code == code)
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("the index definition has an unknown version"));
        }
    }

    /** An index with the {@linkplain Extractor#STANDARD standard} extractor. */
    public IndexSpec(byte[] bucket, List<String> fields) {
        this(bucket, fields, Extractor.STANDARD);
    }

    /**
     * @param fields JSON Pointers (RFC 6901)
     * @throws IllegalArgumentException with a message for the user, if the fields are invalid
     */
    public IndexSpec(byte[] bucket, List<String> fields, Extractor extractor) {
        require(
                !fields.isEmpty() && fields.size() <= MAX_FIELDS,
                "an index has 1 to " + MAX_FIELDS + " fields, not " + fields.size());
        this.extractor = extractor;
        this.bucket = bucket.clone();
        this.fields = List.copyOf(fields);
        this.paths = fields.stream().map(IndexSpec::parsePointer).toList();
        require(fields.stream().distinct().count() == fields.size(), "the fields " + fields + " name one field twice");
        ByteSink out = new ByteSink(64).fixed8(extractor.code).bytes(bucket).fixed8(fields.size());
        fields.forEach(out::text);
        this.encoded = out.toByteArray();
        this.id = ID_HASH.of(encoded, 0, encoded.length) | 1;
    }

    private static List<String> parsePointer(String pointer) {
        int bytes = pointer.getBytes(StandardCharsets.UTF_8).length;
        require(bytes <= MAX_POINTER_BYTES, "a field may have " + MAX_POINTER_BYTES + " bytes, not " + bytes);
        require(StandardCharsets.UTF_8.newEncoder().canEncode(pointer), "a field must be valid Unicode");
        require(
                pointer.startsWith("/"),
                "the field '" + pointer + "' is not a JSON Pointer; begin it with a slash, as in /address/city");
        require(
                !INVALID_ESCAPE.matcher(pointer).find(),
                "the field '" + pointer + "' has an invalid escape; write ~0 for a tilde and ~1 for a slash");
        return Arrays.stream(pointer.substring(1).split("/", -1))
                .map(name -> name.replace("~1", "/").replace("~0", "~"))
                .toList();
    }

    private static void require(boolean valid, String problem) {
        if (!valid) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** The inverse of {@link #encode}. */
    public static IndexSpec decode(byte[] bytes) throws MalformedRecordException {
        ByteSource in = new ByteSource(bytes, 0);
        int code = in.fixed8();
        byte[] bucket = in.array(in.boundedInt(Key.MAX_BUCKET_BYTES));
        List<String> fields = new ArrayList<>();
        for (int remaining = in.fixed8(); remaining > 0; remaining--) {
            fields.add(in.text(MAX_POINTER_BYTES));
        }
        in.requireEnd();
        try {
            return new IndexSpec(bucket, fields, Extractor.ofCode(code));
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(String.valueOf(e.getMessage()));
        }
    }

    public byte[] encode() {
        return encoded.clone();
    }

    /** Identifies the entries in storage, scans and cursors. Never 0. */
    public long id() {
        return id;
    }

    /** The array must not be modified. */
    public byte[] bucket() {
        return bucket;
    }

    public List<String> fields() {
        return fields;
    }

    public Extractor extractor() {
        return extractor;
    }

    public boolean entersArrays() {
        return extractor != Extractor.OBJECTS_ONLY;
    }

    public boolean ignoresCase() {
        return extractor == Extractor.IGNORE_CASE;
    }

    /** The form in which the index stores and compares a scalar. */
    Scalar normalize(Scalar scalar) {
        return ignoresCase() && scalar.type() == Scalar.Type.STRING
                ? Scalar.string(CaseFolding.fold(scalar.text()))
                : scalar;
    }

    /** The member names and array positions that lead to each field. */
    List<List<String>> paths() {
        return paths;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IndexSpec spec && Arrays.equals(encoded, spec.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return new String(bucket, StandardCharsets.UTF_8) + " " + fields + " " + extractor;
    }
}
