package io.gramme.chaos.documents;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One increment, element or field value, which a reader can trace to the change that wrote it. Values are unique, and
 * each increment of a counter is another power of four, so one digit of the total shows how often it counts.
 */
final class Fact {
    /** The number of increments whose digits fit into a counter. */
    static final int MAX_INCREMENTS = 29;

    final DocumentChange change;
    final Kind kind;

    /** A JSON pointer. */
    final String path;

    /** The value, the element or the amount. */
    final String json;

    /** The changes that have certainly seen this fact and remove it. */
    final List<DocumentChange> removers = new ArrayList<>(0);

    /** The copies of those changes that have certainly seen it, if they carry no context. */
    final Set<Dot> seenBy = new HashSet<>(0);

    /** The context of a view that showed it to be removed. */
    @Nullable
    CausalContext removalContext;

    boolean wasVisible;
    boolean mayBeRemoved;

    enum Kind {
        INCREMENT,
        ELEMENT,
        /** An element that many changes add, so that only its absence proves anything. */
        COMMON_ELEMENT,
        FIELD
    }

    Fact(DocumentChange change, Kind kind, String path, String json) {
        this.change = change;
        this.kind = kind;
        this.path = path;
        this.json = json;
    }

    /** Whether both set the same field or add the same element. */
    boolean overwrites(Fact other) {
        return kind == other.kind && path.equals(other.path) && (kind == Kind.FIELD || json.equals(other.json));
    }

    /** Identifies the fact in a {@link DocumentView}. */
    String name() {
        return name(path, json);
    }

    static String name(String path, String json) {
        return path + "=" + json;
    }

    @Override
    public String toString() {
        return kind + " " + name() + " of " + change;
    }
}
