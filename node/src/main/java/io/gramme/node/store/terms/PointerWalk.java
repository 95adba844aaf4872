package io.gramme.node.store.terms;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Follows all pointers of an index through JSON in one pass, and collects the scalars at their ends. At an array, a
 * number selects that position, a name applies to each element that is an object, and the end of the pointer selects
 * each scalar element.
 *
 * <p>The state is one depth for each pointer: the number of its segments that lead to the current value.
 *
 * @param fields receives the scalars of each pointer
 * @param maxScalars the number of scalars of a pointer after which the others are dropped
 */
record PointerWalk(JsonParser in, IndexSpec index, List<List<Scalar>> fields, int maxScalars) {
    /** The depth of a pointer that does not lead to the current value. */
    private static final int OFF_PATH = -1;

    private static final Pattern POSITION = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** Reads the parser's next value, which stands at the given path. */
    void readAt(List<String> location) throws IOException {
        int[] depths = new int[fields.size()];
        for (int i = 0; i < depths.length; i++) {
            depths[i] = leadsTo(location, path(i)) ? location.size() : OFF_PATH;
        }
        if (in.nextToken() != null) {
            readValue(depths);
        }
    }

    /** Whether the location is a prefix of the path, or equals it. */
    static boolean leadsTo(List<String> location, List<String> path) {
        return location.size() <= path.size() && location.equals(path.subList(0, location.size()));
    }

    /** The array position that a segment names, or -1. */
    static int positionOf(String segment) {
        return POSITION.matcher(segment).matches() ? Integer.parseInt(segment) : -1;
    }

    private List<String> path(int field) {
        return index.paths().get(field);
    }

    private boolean continues(int field, int depth) {
        return depth != OFF_PATH && depth < path(field).size();
    }

    private void readValue(int[] depths) throws IOException {
        boolean onPath = false;
        for (int i = 0; i < depths.length; i++) {
            onPath |= depths[i] != OFF_PATH;
            if (depths[i] == path(i).size()
                    && in.currentToken().isScalarValue()
                    && fields.get(i).size() < maxScalars) {
                fields.get(i).add(index.normalize(JsonFields.scalarAt(in)));
            }
        }
        if (onPath && in.currentToken() == JsonToken.START_OBJECT) {
            readObject(depths);
        } else if (onPath && in.currentToken() == JsonToken.START_ARRAY) {
            readArray(depths);
        } else {
            in.skipChildren();
        }
    }

    private void readObject(int[] depths) throws IOException {
        int[] next = new int[depths.length];
        int[] sizesBefore = new int[depths.length];
        for (int i = 0; i < depths.length; i++) {
            sizesBefore[i] = fields.get(i).size();
        }
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            for (int i = 0; i < depths.length; i++) {
                boolean matches =
                        continues(i, depths[i]) && path(i).get(depths[i]).equals(name);
                next[i] = matches ? depths[i] + 1 : OFF_PATH;
                if (matches) {
                    // Of duplicate members, the last counts.
                    fields.get(i).subList(sizesBefore[i], fields.get(i).size()).clear();
                }
            }
            in.nextToken();
            readValue(next);
        }
    }

    private void readArray(int[] depths) throws IOException {
        int[] next = new int[depths.length];
        int[] positions = new int[depths.length];
        for (int i = 0; i < depths.length; i++) {
            positions[i] = continues(i, depths[i]) ? positionOf(path(i).get(depths[i])) : -1;
        }
        for (int position = 0; in.nextToken() != JsonToken.END_ARRAY; position++) {
            for (int i = 0; i < depths.length; i++) {
                if (!continues(i, depths[i])) {
                    next[i] = in.currentToken().isScalarValue() ? depths[i] : OFF_PATH;
                } else if (!index.entersArrays()) {
                    next[i] = OFF_PATH;
                } else if (positions[i] >= 0) {
                    next[i] = positions[i] == position ? depths[i] + 1 : OFF_PATH;
                } else {
                    next[i] = in.currentToken() == JsonToken.START_OBJECT ? depths[i] : OFF_PATH;
                }
            }
            readValue(next);
        }
    }
}
