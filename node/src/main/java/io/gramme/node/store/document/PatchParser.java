package io.gramme.node.store.document;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.Patch.FieldChange;
import io.gramme.node.store.document.Patch.Format;
import io.gramme.node.store.document.Patch.Merge;
import io.gramme.node.store.document.Patch.SetElement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Parses and validates one request's body. It stops at the first fault or exceeded limit. */
final class PatchParser {
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    /** The parts of the parser's messages that describe its own input and settings. */
    private static final Pattern PARSER_DETAILS = Pattern.compile(
            "(?: \\((?:start marker at|for \\w+ starting at|not recognized as) |: enable ).*|, from `[^`]*`",
            Pattern.DOTALL);

    private static final String OPERATIONS = "merge, unset, replace, set, remove, add, inc and renew";

    /** Outer fields change before inner ones, so that the order of the body's members does not matter. */
    private static final Comparator<FieldChange> ORDER = Comparator.<FieldChange>comparingInt(
                    field -> field.path().size())
            .thenComparing(field -> !(field.merge() instanceof Patch.Unset))
            .thenComparing(field -> !field.replaces());

    private final JsonParser in;
    private final Format format;
    private final int maxFields;
    private final List<FieldChange> fields = new ArrayList<>();
    private final List<SetElement> removals = new ArrayList<>();
    private final List<SetElement> additions = new ArrayList<>();
    private final List<Increment> increments = new ArrayList<>();
    private boolean renews;
    private boolean usesPathOperations;
    private int operationCount;

    private PatchParser(JsonParser in, Format format, int maxFields) {
        this.in = in;
        this.maxFields = maxFields;
        this.format = format;
    }

    static Patch parse(Format format, ValueBytes utf8, int maxFields) throws InvalidPatchException {
        CharBuffer text = decode(utf8);
        int from = text.length() > 0 && text.get(0) == BYTE_ORDER_MARK ? 1 : 0;
        try (JsonParser in = JsonText.FACTORY.createParser(text.array(), from, text.length() - from)) {
            try {
                return new PatchParser(in, format, maxFields).parseBody();
            } catch (JsonProcessingException e) {
                throw new InvalidPatchException(describeSyntaxError(in.getParsingContext(), e));
            }
        } catch (IOException e) {
            throw new InvalidPatchException("the body cannot be read as JSON: " + e.getMessage());
        }
    }

    private static CharBuffer decode(ValueBytes utf8) throws InvalidPatchException {
        ByteBuffer bytes = ByteBuffer.wrap(utf8.array(), utf8.offset(), utf8.length());
        // Windows PowerShell saves files as UTF-16 with a byte order mark.
        char first = utf8.length() < 2 ? 0 : bytes.getChar(utf8.offset());
        boolean utf16 = first == BYTE_ORDER_MARK || Character.reverseBytes(first) == BYTE_ORDER_MARK;
        try {
            return (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .newDecoder()
                    .decode(bytes);
        } catch (CharacterCodingException e) {
            throw new InvalidPatchException("the body is not JSON in UTF-8; a merge bucket holds only JSON documents");
        }
    }

    private static String describeSyntaxError(JsonStreamContext context, JsonProcessingException e) {
        String pointer = context.pathAsPointer().toString();
        String cause = PARSER_DETAILS.matcher(e.getOriginalMessage()).replaceAll("");
        return "the body is not valid JSON" + (pointer.isEmpty() ? "" : " at " + JsonText.excerpt(pointer)) + ": "
                + cause;
    }

    private Patch parseBody() throws IOException, InvalidPatchException {
        if (in.nextToken() == null) {
            throw new InvalidPatchException("the body is empty; send JSON");
        }
        if (format == Format.OPERATIONS) {
            parseOperations();
        } else {
            fields.add(new FieldChange(List.of(), false, parseMerge(List.of(), format == Format.REPLACEMENT)));
        }
        if (in.nextToken() != null) {
            throw new InvalidPatchException("the body has trailing content after the JSON value");
        }
        fields.sort(ORDER);
        return new Patch(
                format == Format.REPLACEMENT,
                List.copyOf(fields),
                List.copyOf(removals),
                List.copyOf(additions),
                List.copyOf(increments),
                renews,
                usesPathOperations);
    }

    private void parseOperations() throws IOException, InvalidPatchException {
        expect(JsonToken.START_OBJECT, "a patch must be an object with any of the members " + OPERATIONS);
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String operation = in.currentName();
            in.nextToken();
            switch (operation) {
                case "merge" -> parseMergeOperation();
                case "unset" -> parseUnset();
                case "replace", "set" -> parseFields(operation);
                case "remove" -> parseMembers(operation, removals);
                case "add" -> parseMembers(operation, additions);
                case "inc" -> parseIncrements();
                case "renew" -> parseRenew();
                default ->
                    throw new InvalidPatchException("unknown operation " + JsonText.excerpt(operation)
                            + "; the operations are " + OPERATIONS + ", and a merge patch needs the type "
                            + Format.MERGE.mediaType());
            }
        }
    }

    private void parseMergeOperation() throws IOException, InvalidPatchException {
        if (in.currentToken() == JsonToken.VALUE_NULL) {
            throw new InvalidPatchException("merge is null; omit it, or give an object such as {\"title\":\"Hi\"}");
        }
        fields.add(new FieldChange(List.of(), false, parseMerge(List.of(), false)));
    }

    private void parseUnset() throws IOException, InvalidPatchException {
        String expected = "unset must be an array of paths such as [\"/draft\"]";
        usesPathOperations = true;
        expect(JsonToken.START_ARRAY, expected);
        while (in.nextToken() != JsonToken.END_ARRAY) {
            expect(JsonToken.VALUE_STRING, expected);
            List<String> path = parsePointer(in.getText());
            if (path.isEmpty()) {
                throw invalid("unset", path, "is not possible; delete it");
            }
            countOperation(path);
            fields.add(new FieldChange(path, false, new Patch.Unset()));
        }
    }

    private void parseFields(String operation) throws IOException, InvalidPatchException {
        boolean replaces = operation.equals("replace");
        usesPathOperations = true;
        expect(JsonToken.START_OBJECT, operation + " must be an object such as {\"/title\":\"Hi\"}");
        while (in.nextToken() != JsonToken.END_OBJECT) {
            List<String> path = parsePointer(in.currentName());
            if (in.nextToken() == JsonToken.VALUE_NULL && !replaces) {
                throw invalid(operation, path, "is null; use unset to remove the field, or replace to store null");
            }
            if (path.isEmpty() && !replaces) {
                throw invalid(operation, path, "needs a field; use merge or replace for the whole document");
            }
            fields.add(new FieldChange(path, replaces, parseMerge(path, replaces)));
        }
    }

    private void parseRenew() throws InvalidPatchException {
        if (!in.currentToken().isBoolean()) {
            throw new InvalidPatchException("renew must be true or false; give the time in the parameter ttl");
        }
        usesPathOperations = true;
        renews = in.currentToken() == JsonToken.VALUE_TRUE;
    }

    private Merge parseMerge(List<String> path, boolean nullIsValue) throws IOException, InvalidPatchException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            countOperation(path);
            boolean isUnset = in.currentToken() == JsonToken.VALUE_NULL && !nullIsValue;
            return isUnset && !path.isEmpty() ? new Patch.Unset() : new Patch.Assign(JsonText.read(in));
        }
        Map<String, Merge> members = new LinkedHashMap<>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = in.currentName();
            in.nextToken();
            members.put(name, parseMerge(validatePath(Field.childPath(path, name)), nullIsValue));
        }
        if (members.isEmpty()) {
            countOperation(path);
        }
        if (members.size() == 1) {
            // A chain of objects with one member each is the densest input, and a hash table for each triples its size.
            String name = members.keySet().iterator().next();
            return new Patch.Members(Map.of(name, Objects.requireNonNull(members.get(name))));
        }
        return new Patch.Members(members.isEmpty() ? Map.of() : members);
    }

    private void parseMembers(String operation, List<SetElement> into) throws IOException, InvalidPatchException {
        expect(JsonToken.START_OBJECT, operation + " must be an object such as {\"/tags\":[\"java\"]}");
        while (in.nextToken() != JsonToken.END_OBJECT) {
            List<String> path = parsePointer(in.currentName());
            if (in.nextToken() != JsonToken.START_ARRAY) {
                throw invalid(operation, path, "needs an array of elements");
            }
            while (in.nextToken() != JsonToken.END_ARRAY) {
                if (!in.currentToken().isScalarValue()) {
                    throw invalid(operation, path, "takes only strings, numbers, booleans and null as elements");
                }
                countOperation(path);
                into.add(new SetElement(path, JsonText.read(in)));
            }
        }
    }

    private void parseIncrements() throws IOException, InvalidPatchException {
        expect(JsonToken.START_OBJECT, "inc must be an object such as {\"/views\":1}");
        while (in.nextToken() != JsonToken.END_OBJECT) {
            List<String> path = parsePointer(in.currentName());
            if (in.nextToken() != JsonToken.VALUE_NUMBER_INT
                    || in.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                throw invalid("inc", path, "needs a 64-bit integer, not " + describeToken());
            }
            countOperation(path);
            increments.add(new Increment(path, in.getLongValue()));
        }
    }

    private String describeToken() throws IOException {
        return switch (in.currentToken()) {
            case VALUE_STRING -> "the string " + JsonText.excerpt(in.getText());
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            default -> JsonText.shorten(in.getText());
        };
    }

    private static InvalidPatchException invalid(String operation, List<String> path, String problem) {
        return new InvalidPatchException(operation + " of " + JsonText.describe(path) + " " + problem);
    }

    private void expect(JsonToken token, String message) throws InvalidPatchException {
        if (in.currentToken() != token) {
            throw new InvalidPatchException(message);
        }
    }

    private void countOperation(List<String> path) throws InvalidPatchException {
        boolean isDocument = format == Format.REPLACEMENT;
        int max = isDocument ? maxFields : Patch.MAX_OPERATIONS;
        if (++operationCount > max) {
            String place = path.isEmpty() ? "" : " (exceeded at " + JsonText.describe(path) + ")";
            throw new InvalidPatchException(
                    isDocument
                            ? "the document has more than " + max + " fields" + place + "; split it"
                            : "the patch has more than " + max + " operations" + place
                                    + "; each field, element and increment is one, so send several patches");
        }
    }

    private static List<String> parsePointer(String pointer) throws InvalidPatchException {
        if (pointer.isEmpty()) {
            return List.of();
        }
        if (pointer.charAt(0) != '/') {
            throw new InvalidPatchException(
                    "the path " + JsonText.excerpt(pointer) + " must begin with /, or be empty for the whole document");
        }
        for (int tilde = pointer.indexOf('~'); tilde >= 0; tilde = pointer.indexOf('~', tilde + 1)) {
            if (!pointer.startsWith("~0", tilde) && !pointer.startsWith("~1", tilde)) {
                throw new InvalidPatchException("the path " + JsonText.excerpt(pointer)
                        + " has an invalid escape; write ~0 for ~ and ~1 for / in a name");
            }
        }
        String[] names = pointer.substring(1).split("/", Patch.MAX_DEPTH + 1);
        for (int i = 0; i < names.length; i++) {
            names[i] = names[i].replace("~1", "/").replace("~0", "~");
        }
        return validatePath(List.of(names));
    }

    private static List<String> validatePath(List<String> path) throws InvalidPatchException {
        if (path.size() > Patch.MAX_DEPTH) {
            throw new InvalidPatchException(
                    JsonText.describe(path) + " is nested more than " + Patch.MAX_DEPTH + " levels deep");
        }
        int bytes = 0;
        for (String name : path) {
            bytes += 1 + name.getBytes(StandardCharsets.UTF_8).length;
            for (int i = 0; i < name.length(); i++) {
                if (JsonText.isUnpairedSurrogate(name, i)) {
                    throw new InvalidPatchException(JsonText.describe(path) + " has a name that is not valid Unicode");
                }
            }
        }
        if (bytes > Patch.MAX_PATH_BYTES) {
            throw new InvalidPatchException("the path " + JsonText.describe(path) + " has " + bytes + " bytes; at most "
                    + Patch.MAX_PATH_BYTES + " are allowed");
        }
        return path;
    }
}
