package io.gramme.cli.importer;

import io.gramme.cli.data.JsonText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The objects in which the exports of other databases state a value's type. Removing them never converts a number. */
enum Wrappers {
    mongodb("\\{\\s*\"\\$(oid|date|uuid|binary|number[A-Za-z]+)\"\\s*:"),
    dynamodb("^(\\{\\s*\"Item\"\\s*:\\s*)?\\{\\s*\"[^\"]*\"\\s*:\\s*\\{\\s*\"[SNB]\"\\s*:\\s*\"");

    /** Occurs in each record of an incremental export of DynamoDB. */
    static final String TIME_OF_CHANGE = "\"WriteTimestampMicros\"";

    /** The form of JavaScript's dates. Its fixed width keeps the times in order. */
    private static final DateTimeFormatter MILLISECONDS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Pattern sign;

    Wrappers(String sign) {
        this.sign = Pattern.compile(sign);
    }

    /** The wrappers that a record seems to have. */
    static @Nullable Wrappers detect(String record) {
        return record.indexOf('$') >= 0 && mongodb.sign.matcher(record).find()
                ? mongodb
                : dynamodb.sign.matcher(record).lookingAt() ? dynamodb : null;
    }

    /** Fails if a record belongs to one of the files of DynamoDB that do not list items. */
    static void rejectOtherFile(String record, long line) {
        String json = JsonText.compact(record);
        Map<String, String> fields = JsonText.members(json);
        if (fields.containsKey("Keys") && fields.getOrDefault("Metadata", "").contains(TIME_OF_CHANGE)) {
            String problem = "this is an incremental export of DynamoDB, which lists changes and deletions";
            throw InputErrors.at(line, problem, "import a full export");
        } else if (fields.containsKey("dataFileS3Key") || fields.containsKey("manifestFilesS3Key")) {
            throw InputErrors.at(line, "this is the manifest of a DynamoDB export", "import the files in data/");
        } else if (json.contains("{\"PutRequest\":{\"Item\":")) {
            String remedy = "extract its puts with jq -c '.[][].PutRequest | values', and pass --unwrap dynamodb";
            throw InputErrors.at(line, "this is a request of DynamoDB's batch-write-item", remedy);
        } else if (fields.getOrDefault("Items", "").startsWith("[") && fields.containsKey("Count")) {
            throw InputErrors.at(line, "this is the output of a scan or query of DynamoDB", "pass --array Items");
        }
    }

    /** @throws IllegalArgumentException if a wrapper is invalid */
    String remove(String record) {
        if (this == mongodb) {
            return map(record, Wrappers::fromExtendedJson);
        }
        Map<String, String> members = JsonText.members(record);
        String item = members.size() == 1 ? members.getOrDefault("Item", record) : record;
        return map(item, Wrappers::fromAttribute);
    }

    /** MongoDB Extended JSON. Types that JSON cannot express, such as regular expressions, keep their wrappers. */
    private static String fromExtendedJson(String json) {
        if (json.startsWith("\"") || !json.contains("{\"$")) {
            return json;
        }
        Map<String, String> members = JsonText.members(json);
        if (members.keySet().equals(Set.of("$binary", "$type"))) {
            return toBinary("{\"base64\":" + members.get("$binary") + ",\"subType\":" + members.get("$type") + "}");
        }
        String type = members.size() == 1 ? members.keySet().iterator().next() : "";
        String value = members.getOrDefault(type, "");
        return switch (type) {
            case "$oid", "$uuid", "$symbol" -> value;
            case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal" ->
                JsonText.isNumber(JsonText.unquote(value)) ? JsonText.unquote(value) : value;
            case "$date" -> toDate(fromExtendedJson(value));
            case "$binary" -> toBinary(value);
            default -> map(json, Wrappers::fromExtendedJson);
        };
    }

    private static String toDate(String json) {
        if (json.matches("-?\\d{1,18}")) {
            return JsonText.quote(MILLISECONDS.format(Instant.ofEpochMilli(Long.parseLong(json))));
        }
        String converted = Dates.UNAMBIGUOUS.toJson(JsonText.unquote(json));
        return converted != null && converted.matches("\"[-0-9]+T[0-9:]+(\\.\\d{3})?\\+00:00\"")
                ? JsonText.quote(MILLISECONDS.format(OffsetDateTime.parse(JsonText.unquote(converted))))
                : Objects.requireNonNullElse(converted, json);
    }

    private static String toBinary(String json) {
        Map<String, String> parts = JsonText.members(json);
        String base64 = parts.getOrDefault("base64", json);
        if (parts.getOrDefault("subType", "").matches("\"0?4\"") && base64.matches("\"[A-Za-z0-9+/]{22}==\"")) {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(JsonText.unquote(base64)));
            return JsonText.quote(new UUID(bytes.getLong(), bytes.getLong()).toString());
        }
        return base64;
    }

    /** An AttributeValue of DynamoDB. */
    private static String fromAttribute(String json) {
        Map<String, String> members = JsonText.members(json);
        String type = members.size() == 1 ? members.keySet().iterator().next() : "";
        String value = members.getOrDefault(type, "");
        return switch (type) {
            case "S", "B", "BOOL", "SS", "BS" -> value;
            case "NULL" -> "null";
            case "N" -> toNumber(value);
            case "NS" -> map(value, Wrappers::toNumber);
            case "M", "L" -> map(value, Wrappers::fromAttribute);
            default -> throw new IllegalArgumentException(InputErrors.quote(json) + " has no type of DynamoDB");
        };
    }

    private static String toNumber(String json) {
        String number = json.contains(",") ? null : ColumnType.NUMBER.toJson(JsonText.unquote(json));
        if (number == null) {
            throw new IllegalArgumentException(InputErrors.quote(JsonText.unquote(json)) + " is not a number");
        }
        return number;
    }

    /** Converts each member of an object or element of an array. */
    private static String map(String json, UnaryOperator<String> convert) {
        boolean isObject = json.startsWith("{");
        if (!isObject && !json.startsWith("[")) {
            throw new IllegalArgumentException(InputErrors.quote(json) + " is neither an object nor an array");
        }
        StringJoiner result = isObject ? new StringJoiner(",", "{", "}") : new StringJoiner(",", "[", "]");
        JsonText.forEach(
                json, (name, value) -> result.add((isObject ? JsonText.quote(name) + ":" : "") + convert.apply(value)));
        return result.toString();
    }
}
