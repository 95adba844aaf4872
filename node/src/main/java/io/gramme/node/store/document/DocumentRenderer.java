package io.gramme.node.store.document;

import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.Field.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Renders a record's entries as the one JSON value that readers see. */
public final class DocumentRenderer {
    /** A fixed, non-secret key, because every node must compute the same ETag for the same JSON. */
    private static final SipHash JSON_HASH = SipHash.withKey(0x4772616d6d650003L, 0x646f63756d656e74L);

    /** Numbers by value, and then all other scalars by their text. */
    private static final Comparator<Ranked> ORDER =
            Comparator.comparingDouble(Ranked::number).thenComparing(Ranked::json);

    private record Ranked(double number, String json) {
        static Ranked of(String json) {
            return new Ranked(JsonText.isNumber(json) ? Double.parseDouble(json) : Double.NaN, json);
        }
    }

    private DocumentRenderer() {}

    /**
     * Returns the reader's view of a record in a merge bucket, which has at most one sibling. A document's sibling has
     * a hash of its JSON as its dot. A single plain value is returned as it is, and so is the newest of several unless
     * all are JSON.
     */
    public static LiveView view(KeyRecord record, long nowMillis) {
        boolean plain = !record.isDocument();
        LiveView values = plain ? record.liveAt(nowMillis) : null;
        if (values != null && values.siblings().size() < 2) {
            return values;
        }
        Document document = new Document(record, nowMillis);
        if (values != null && !document.nonDocuments.isEmpty()) {
            return newestView(values.siblings(), record);
        }
        if (document.root.isAbsent()) {
            return newestView(document.nonDocuments, record);
        }
        ValueBytes json = ValueBytes.of(json(document));
        long modifiedMillis = HybridClock.millis(record.hlc());
        Content content = Content.value(json, Patch.Format.REPLACEMENT.mediaType(), modifiedMillis)
                .expiringAt(Document.expiryOf(document.fieldEntries()));
        Dot dot = new Dot(JSON_HASH.of(json.array(), json.offset(), json.length()), 1);
        return new LiveView(List.of(new Sibling(dot, record.hlc(), content, null, List.of())), record.context());
    }

    private static LiveView newestView(List<Sibling> values, KeyRecord record) {
        return new LiveView(values.stream().max(Sibling::byTimestamp).stream().toList(), record.context());
    }

    /** Returns the document's JSON, which is empty if the document is absent. */
    static String json(Document document) {
        StringBuilder out = new StringBuilder(256);
        write(document, document.root, document.root.kind(), out);
        return out.toString();
    }

    private static void write(Document document, Field field, Kind kind, StringBuilder out) {
        switch (kind) {
            case OBJECT -> writeObject(document, field, out);
            case SET -> writeSet(field, out);
            case COUNTER ->
                out.append(hasShares(field) ? Long.toString(document.counterValue(field)) : field.baseJson(kind));
            case OTHER -> out.append(field.baseJson(kind));
            case ABSENT -> {}
        }
    }

    private static boolean hasShares(Field field) {
        for (Sibling sibling : field.entries) {
            if (sibling.entry() instanceof Share) {
                return true;
            }
        }
        return false;
    }

    private static void writeObject(Document document, Field object, StringBuilder out) {
        int start = out.append('{').length();
        for (var member : object.members()) {
            Kind kind = member.getValue().kind();
            if (kind != Kind.ABSENT) {
                JsonText.quote(member.getKey(), out.append(out.length() > start ? "," : ""));
                write(document, member.getValue(), kind, out.append(':'));
            }
        }
        out.append('}');
    }

    private static void writeSet(Field field, StringBuilder out) {
        String base = field.baseJson(Kind.SET);
        Set<String> added = new HashSet<>();
        Set<String> excluded = new HashSet<>();
        for (Sibling sibling : field.entries) {
            if (sibling.entry() instanceof Element element) {
                added.add(element.json());
            } else if (sibling.entry() instanceof Exclusion exclusion) {
                excluded.add(exclusion.json());
            }
        }
        if (added.isEmpty() && excluded.isEmpty()) {
            out.append(base);
            return;
        }
        List<String> items = base == null ? new ArrayList<>() : JsonText.items(base);
        items.removeIf(excluded::contains);
        items.forEach(added::remove);
        added.stream().map(Ranked::of).sorted(ORDER).forEachOrdered(ranked -> items.add(ranked.json()));
        out.append('[').append(String.join(",", items)).append(']');
    }
}
