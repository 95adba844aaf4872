package io.gramme.cli;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Lists the public names of an OpenAPI document, one per line: operations, parameters, statuses, headers and fields.
 */
final class HttpSurface {
    private static final Set<String> METHODS = Set.of("get", "head", "put", "post", "patch", "delete");

    private final Map<String, Object> api;
    private final Set<String> entries = new TreeSet<>();

    private HttpSurface(Map<String, Object> api) {
        this.api = api;
    }

    static Set<String> of(String yaml) {
        HttpSurface surface = new HttpSurface(new Yaml(new SafeConstructor(new LoaderOptions())).load(yaml));
        map(surface.api.get("paths"))
                .forEach((path, item) -> map(item).forEach((method, operation) -> {
                    if (METHODS.contains(method)) {
                        String name = method.toUpperCase(Locale.ROOT) + " " + path;
                        surface.addParameters(name, map(item).get("parameters"));
                        surface.addOperation(name, map(operation));
                    }
                }));
        Map<String, Object> schemas = map(map(surface.api.get("components")).get("schemas"));
        schemas.forEach((name, schema) -> surface.addFields(name, map(schema)));
        return surface.entries;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(@Nullable Object value) {
        return value == null ? Map.of() : (Map<String, Object>) value;
    }

    private static List<?> list(@Nullable Object value) {
        return value == null ? List.of() : (List<?>) value;
    }

    private Map<String, Object> resolve(@Nullable Object value) {
        Object ref = map(value).get("$ref");
        if (ref == null) {
            return map(value);
        }
        Map<String, Object> target = api;
        for (String segment : ref.toString().substring(2).split("/", -1)) {
            target = map(target.get(segment));
        }
        return target;
    }

    private void addOperation(String name, Map<String, Object> operation) {
        entries.add(name);
        entries.add(name + " is " + operation.get("operationId"));
        addParameters(name, operation.get("parameters"));
        addContent(name + " takes ", resolve(operation.get("requestBody")));
        map(operation.get("responses")).forEach((status, value) -> {
            Map<String, Object> response = resolve(value);
            entries.add(name + " answers " + status);
            map(response.get("headers"))
                    .keySet()
                    .forEach(header -> entries.add(name + " answers " + status + " " + header));
            addContent(name + " answers " + status + " ", response);
        });
    }

    private void addParameters(String name, @Nullable Object parameters) {
        for (Object definition : list(parameters)) {
            Map<String, Object> parameter = resolve(definition);
            String text = parameter.get("in") + " " + parameter.get("name");
            entries.add(name + " " + text);
            if (Boolean.TRUE.equals(parameter.get("required"))) {
                entries.add(name + " needs " + text);
            }
            addFields(name + " " + text, map(parameter.get("schema")));
        }
    }

    private void addContent(String name, Map<String, Object> message) {
        Map<String, Object> types = map(message.get("content"));
        types.forEach((type, content) -> {
            // Every failure has a problem document, and "*/*" covers all types.
            if (!type.equals("application/problem+json") && (type.equals("*/*") || !types.containsKey("*/*"))) {
                entries.add(name + type);
                addFields(name + type, map(map(content).get("schema")));
            }
        });
    }

    /** Adds the fields of an inline schema. A named schema is listed under its own name. */
    private void addFields(String name, Map<String, Object> schema) {
        if (schema.containsKey("$ref")) {
            String ref = schema.get("$ref").toString();
            entries.add(name + " as " + ref.substring(ref.lastIndexOf('/') + 1));
        }
        list(schema.get("enum")).forEach(value -> entries.add(name + "=" + value));
        map(schema.get("properties")).forEach((field, fieldSchema) -> {
            entries.add(name + "." + field);
            addFields(name + "." + field, map(fieldSchema));
        });
        if (schema.containsKey("items")) {
            addFields(name, map(schema.get("items")));
        }
    }
}
