package io.gramme.node.store.document;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A hash of what a patch changes, which is equal for all serializations of it. It is a sum over the operations, and so
 * does not depend on their order. Receipts store it, so it must never change.
 */
final class PatchDigest {
    /** A fixed, non-secret key, because every node must compute the same digest. */
    private static final SipHash HASH = SipHash.withKey(0x4772616d6d65000aL, 0x7061746368446967L);

    private PatchDigest() {}

    /** Returns the digest, which is never 0. */
    static long of(Patch patch) {
        long sum = (patch.replaces() ? hash("put") : 0) + (patch.renews() ? hash("renew") : 0);
        for (Patch.FieldChange field : patch.fields()) {
            sum += (field.replaces() ? hash("replace", field.path(), 0) : 0) + hash(field.path(), field.merge());
        }
        for (Patch.SetElement element : patch.removals()) {
            sum += hash("remove", element.path(), hash(element.json()));
        }
        for (Patch.SetElement element : patch.additions()) {
            sum += hash("add", element.path(), hash(element.json()));
        }
        for (Increment increment : patch.increments()) {
            sum += hash("inc", increment.path(), increment.amount());
        }
        return sum == 0 ? 1 : sum;
    }

    /** Hashes the leaves, so that a merge patch equals the operations that name the same fields by path. */
    private static long hash(List<String> path, Patch.Merge merge) {
        if (!(merge instanceof Patch.Members members)) {
            return merge instanceof Patch.Assign assign
                    ? hash("set", path, hashValue(assign.json()))
                    : hash("unset", path, 0);
        }
        long sum = members.byName().isEmpty() ? hash("object", path, 0) : 0;
        for (var member : members.byName().entrySet()) {
            sum += hash(Field.childPath(path, member.getKey()), member.getValue());
        }
        return sum;
    }

    /** Only an array that contains objects has more than one canonical text. */
    private static long hashValue(String json) {
        if (json.charAt(0) != '[' || json.indexOf('{') < 0) {
            return hash(json);
        }
        try (JsonParser in = JsonText.FACTORY.createParser(json)) {
            in.nextToken();
            return hashValue(in);
        } catch (IOException e) {
            throw new UncheckedIOException("a parsed array is not valid JSON", e);
        }
    }

    private static long hashValue(JsonParser in) throws IOException {
        if (in.currentToken().isScalarValue()) {
            return hash(JsonText.read(in));
        }
        boolean isObject = in.currentToken() == JsonToken.START_OBJECT;
        long sum = hash(in.getText());
        for (int index = 0; !in.nextToken().isStructEnd(); index++) {
            long position = isObject ? hash(in.currentName()) : index;
            if (isObject) {
                in.nextToken();
            }
            sum += hash(new ByteSink(16).fixed64(position).fixed64(hashValue(in)));
        }
        return sum;
    }

    private static long hash(String operation, List<String> path, long operand) {
        ByteSink sink = new ByteSink(64).text(operation).fixed64(operand);
        path.forEach(sink::text);
        return hash(sink);
    }

    private static long hash(ByteSink sink) {
        byte[] bytes = sink.toByteArray();
        return HASH.of(bytes, 0, bytes.length);
    }

    private static long hash(String text) {
        ValueBytes bytes = ValueBytes.of(text);
        return HASH.of(bytes.array(), bytes.offset(), bytes.length());
    }
}
