package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries at one path of a document, and the fields below it. The newest register is the field's base: shares add
 * to an integer, elements to an array and members to the empty object. If concurrent writes disagree about the kind,
 * the newest entry decides.
 */
final class Field {
    /** Longer integers might not fit a long, and are not counters. */
    private static final int INTEGER_DIGIT_LIMIT = 19;

    List<Sibling> entries = new ArrayList<>(2);
    private @Nullable TreeMap<String, Field> members;

    enum Kind {
        ABSENT("absent"),
        OBJECT("an object"),
        SET("an array"),
        COUNTER("an integer"),
        OTHER("a string, a boolean, null or a number that is no counter");

        final String description;

        Kind(String description) {
            this.description = description;
        }

        static Kind of(@Nullable DocumentEntry entry) {
            if (!(entry instanceof Register register)) {
                return entry instanceof Share ? COUNTER : SET;
            }
            String json = register.json();
            if (json.charAt(0) == '{' || json.charAt(0) == '[') {
                return json.charAt(0) == '{' ? OBJECT : SET;
            }
            int digits = json.length() - (json.charAt(0) == '-' ? 1 : 0);
            return digits < INTEGER_DIGIT_LIMIT && JsonText.isInteger(json) ? COUNTER : OTHER;
        }
    }

    static List<String> childPath(List<String> path, String name) {
        String[] names = path.toArray(new String[path.size() + 1]);
        names[path.size()] = name;
        return List.of(names);
    }

    /** The path of an entry that belongs to a field, otherwise {@code null}. */
    static @Nullable List<String> pathOf(@Nullable DocumentEntry entry) {
        if (entry instanceof Register register) {
            return register.path();
        } else if (entry instanceof Element element) {
            return element.path();
        } else if (entry instanceof Share share) {
            return share.path();
        }
        return entry instanceof Exclusion exclusion ? exclusion.path() : null;
    }

    /** Returns a member, which is absent until it has entries. */
    Field member(String name) {
        if (members == null) {
            members = new TreeMap<>();
        }
        return members.computeIfAbsent(name, _ -> new Field());
    }

    Field at(List<String> path) {
        Field field = this;
        for (int i = 0; i < path.size(); i++) {
            field = field.member(path.get(i));
        }
        return field;
    }

    /** The members by name, including absent ones. */
    Collection<Map.Entry<String, Field>> members() {
        return members == null ? List.of() : members.entrySet();
    }

    /** Drops the expired entries of this field and of those below it. */
    void dropExpired(long nowMillis) {
        entries.removeIf(
                entry -> !entry.content().tombstone() && !entry.content().isLiveAt(nowMillis));
        members().forEach(member -> member.getValue().dropExpired(nowMillis));
    }

    boolean hasMembers() {
        for (var member : members()) {
            if (!member.getValue().isAbsent()) {
                return true;
            }
        }
        return false;
    }

    boolean isAbsent() {
        for (int i = 0; i < entries.size(); i++) {
            if (!(entries.get(i).entry() instanceof Exclusion)) {
                return false;
            }
        }
        return !hasMembers();
    }

    Kind kind() {
        Sibling own = newestOwn();
        if (own == null) {
            return hasMembers() ? Kind.OBJECT : Kind.ABSENT;
        }
        Kind kind = Kind.of(own.entry());
        Sibling below = kind == Kind.OBJECT ? null : newestBelow();
        return below != null && Sibling.byTimestamp(below, own) > 0 ? Kind.OBJECT : kind;
    }

    boolean isNull() {
        return "null".equals(baseJson(Kind.OTHER)) && kind() == Kind.OTHER;
    }

    /** Names the kind of the field's value, such as "a string", without revealing the value. */
    String describeKind() {
        String json = kind() == Kind.OTHER ? baseJson(Kind.OTHER) : null;
        if (json == null) {
            return kind().description;
        } else if (JsonText.isNumber(json)) {
            return JsonText.isInteger(json) ? Kind.COUNTER.description : "a decimal number";
        }
        return json.charAt(0) == '"' ? "a string" : json.equals("null") ? json : "a boolean";
    }

    /** The JSON of the newest register if it has this kind, otherwise {@code null}. */
    @Nullable
    String baseJson(Kind kind) {
        Sibling newest = null;
        for (int i = 0; i < entries.size(); i++) {
            newest = entries.get(i).entry() instanceof Register ? newer(newest, entries.get(i)) : newest;
        }
        return newest != null && newest.entry() instanceof Register register && Kind.of(register) == kind
                ? register.json()
                : null;
    }

    private @Nullable Sibling newestOwn() {
        Sibling newest = null;
        for (int i = 0; i < entries.size(); i++) {
            newest = entries.get(i).entry() instanceof Exclusion ? newest : newer(newest, entries.get(i));
        }
        return newest;
    }

    private @Nullable Sibling newestBelow() {
        Sibling newest = null;
        for (var member : members()) {
            newest = newer(
                    newer(newest, member.getValue().newestOwn()),
                    member.getValue().newestBelow());
        }
        return newest;
    }

    private static @Nullable Sibling newer(@Nullable Sibling first, @Nullable Sibling second) {
        return first == null || (second != null && Sibling.byTimestamp(first, second) < 0) ? second : first;
    }

    /** Adds the entries of this field and of all fields below it. An exclusion without a register is left out. */
    void collectEntries(List<Sibling> into) {
        boolean hasRegister = false;
        for (int i = 0; i < entries.size() && !hasRegister; i++) {
            hasRegister = entries.get(i).entry() instanceof Register;
        }
        for (int i = 0; i < entries.size(); i++) {
            if (hasRegister || !(entries.get(i).entry() instanceof Exclusion)) {
                into.add(entries.get(i));
            }
        }
        for (var member : members()) {
            member.getValue().collectEntries(into);
        }
    }
}
