package io.gramme.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Generates the HTTP reference from the node's OpenAPI file. Whatever many routes share is described once. */
final class HttpReference {
    private static final List<String> METHODS = List.of("get", "put", "post", "patch", "delete");
    private static final List<String> STANDARD_ERRORS =
            List.of("Problem", "Unauthorized", "RateLimited", "Unavailable");
    private static final int MIN_ROUTES_TO_SHARE = 4;

    private record Parameter(String name, String location, String description) {}

    /** One method of a path, except HEAD, which is mentioned with GET. */
    private record Route(String path, String method, Map<String, Object> item) {
        Map<String, Object> operation() {
            return map(item.get(method));
        }

        String verb() {
            return method.toUpperCase(Locale.ROOT);
        }

        String heading() {
            return verb() + " " + path;
        }

        Map<String, Object> responses() {
            return new TreeMap<>(map(operation().get("responses")));
        }
    }

    private final Map<String, Object> api;
    private final List<Route> routes = new ArrayList<>();
    private final Map<String, Parameter> commonParameters = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, String> commonResponses = new TreeMap<>();
    private final StringBuilder out = new StringBuilder();

    private HttpReference(Map<String, Object> api) {
        this.api = api;
    }

    static String markdown(String yaml) {
        Map<String, Object> api = new Yaml(new SafeConstructor(new LoaderOptions())).load(yaml);
        HttpReference reference = new HttpReference(api);
        reference.write();
        return reference.out.toString();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(@Nullable Object value) {
        return value == null ? Map.of() : (Map<String, Object>) value;
    }

    private static List<?> list(@Nullable Object value) {
        return value == null ? List.of() : (List<?>) value;
    }

    private static String text(@Nullable Object value) {
        return value == null ? "" : value.toString().strip().replace("\n", " ").replace("|", "\\|");
    }

    /** Returns the target of a {@code $ref}, or the value itself if it is not a reference. */
    private Map<String, Object> resolve(@Nullable Object value) {
        Map<String, Object> object = map(value);
        Object ref = object.get("$ref");
        if (ref == null) {
            return object;
        }
        Map<String, Object> target = api;
        for (String segment : ref.toString().substring(2).split("/", -1)) {
            target = map(target.get(segment));
        }
        return target;
    }

    private void write() {
        map(api.get("paths"))
                .forEach((path, item) -> METHODS.stream()
                        .filter(map(item)::containsKey)
                        .forEach(method -> routes.add(new Route(path, method, map(item)))));
        out.append("""
                # HTTP API

                This page is generated from `openapi.yaml` (`HttpReference`); do not edit it by hand. Each node serves that
                file, which also has the schemas of all bodies, at `/openapi.yaml` on its admin port.

                """);
        out.append(String.valueOf(map(api.get("info")).get("description")).strip())
                .append('\n');
        writeIndex();
        writeCommonParameters();
        writeCommonResponses();
        writeResponseHeaders();
        routes.forEach(this::writeRoute);
    }

    private void writeRow(String... cells) {
        out.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private void writeTableHeader(String... titles) {
        out.append('\n');
        writeRow(titles);
        out.append("|---".repeat(titles.length)).append("|\n");
    }

    private void writeIndex() {
        out.append("\n## Routes\n");
        writeTableHeader("path", "port", "methods");
        routes.stream()
                .collect(Collectors.groupingBy(Route::path, LinkedHashMap::new, Collectors.toList()))
                .forEach((path, methods) -> writeRow(
                        "`" + path + "`",
                        port(methods.get(0)),
                        methods.stream().map(HttpReference::link).collect(Collectors.joining(", "))));
    }

    private static String link(Route route) {
        String anchor = route.heading()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9 _-]", "")
                .replace(' ', '-');
        return "[" + route.verb() + "](#" + anchor + ")";
    }

    private static String port(Route route) {
        List<?> tags = list(route.operation().get("tags"));
        return tags.contains("health") || tags.contains("operations") ? "admin" : "data";
    }

    private List<Parameter> parameters(Route route) {
        List<Object> all = new ArrayList<>(list(route.item().get("parameters")));
        all.addAll(list(route.operation().get("parameters")));
        return all.stream().map(this::resolve).map(HttpReference::parameter).toList();
    }

    private static Parameter parameter(Map<String, Object> definition) {
        Object values = map(definition.get("schema")).get("enum");
        String description = text(definition.get("description")) + (values == null ? "" : " One of " + values + ".");
        return new Parameter(text(definition.get("name")), text(definition.get("in")), description.strip());
    }

    private void writeCommonParameters() {
        Map<Parameter, Integer> uses = new LinkedHashMap<>();
        routes.forEach(route -> parameters(route).forEach(parameter -> uses.merge(parameter, 1, Integer::sum)));
        uses.forEach((parameter, count) -> {
            if (count >= MIN_ROUTES_TO_SHARE && !parameter.description().isEmpty()) {
                commonParameters.putIfAbsent(parameter.name(), parameter);
            }
        });
        out.append("\n## Common parameters\n\nEach route names those that it accepts, or describes its own.\n");
        writeParameters(List.copyOf(commonParameters.values()));
    }

    private void writeParameters(List<Parameter> parameters) {
        if (!parameters.isEmpty()) {
            writeTableHeader("parameter", "location", "description");
            parameters.forEach(
                    parameter -> writeRow("`" + parameter.name() + "`", parameter.location(), parameter.description()));
        }
    }

    /** Returns the name of the component to which a response refers, or an empty string. */
    private static String componentName(Object response) {
        return text(map(response).get("$ref")).replaceFirst(".*/", "");
    }

    private String description(Object response) {
        Map<String, Object> definition = resolve(response);
        Map<String, Object> headers = map(definition.get("headers"));
        return text(definition.get("description"))
                + (headers.isEmpty() ? "" : " Headers: `" + String.join("`, `", headers.keySet()) + "`.");
    }

    private void writeCommonResponses() {
        Map<String, Integer> uses = new TreeMap<>();
        for (Route route : routes) {
            for (Object response :
                    route.responses().values().stream().distinct().toList()) {
                String name = componentName(response);
                if (!name.isEmpty() && uses.merge(name, 1, Integer::sum) == MIN_ROUTES_TO_SHARE) {
                    commonResponses.put(name, description(response));
                }
            }
        }
        out.append("""

                ## Common responses

                Routes refer to these responses by name. A status under "Errors" is a [problem document](problems/README.md):
                `Unauthorized` for 401, `RateLimited` for 429, and `Unavailable` or `Problem` for the others.
                """);
        writeTableHeader("response", "description");
        commonResponses.forEach((name, description) -> writeRow("`" + name + "`", description));
    }

    private void writeResponseHeaders() {
        Map<String, String> descriptions = new TreeMap<>();
        for (Route route : routes) {
            for (Object response : route.responses().values()) {
                map(resolve(response).get("headers")).forEach((name, header) -> {
                    Object description = resolve(header).get("description");
                    if (map(header).containsKey("$ref") && description != null) {
                        descriptions.put(name, text(description));
                    }
                });
            }
        }
        out.append("\n## Response headers\n");
        writeTableHeader("header", "description");
        descriptions.forEach((name, description) -> writeRow("`" + name + "`", description));
    }

    private void writeRoute(Route route) {
        Map<String, Object> operation = route.operation();
        out.append("\n## ").append(route.heading()).append("\n\n").append(text(operation.get("summary")));
        out.append(
                route.method().equals("get") && route.item().containsKey("head") ? " Also supports `HEAD`.\n" : "\n");
        if (operation.containsKey("description")) {
            out.append('\n')
                    .append(operation.get("description").toString().strip())
                    .append('\n');
        }
        List<String> common = new ArrayList<>();
        List<Parameter> specific = new ArrayList<>();
        for (Parameter parameter : parameters(route)) {
            if (!parameter.equals(commonParameters.get(parameter.name()))) {
                specific.add(parameter);
            } else if (!parameter.location().equals("path")) {
                common.add(parameter.name());
            }
        }
        if (!common.isEmpty()) {
            out.append("\n[Common parameters](#common-parameters): `")
                    .append(String.join("`, `", common))
                    .append("`.\n");
        }
        writeParameters(specific);
        writeResponses(route);
        writeExamples(route);
    }

    private void writeResponses(Route route) {
        Map<String, List<String>> statusesByDescription = new LinkedHashMap<>();
        List<String> errors = new ArrayList<>();
        route.responses().forEach((status, response) -> {
            String name = componentName(response);
            if (STANDARD_ERRORS.contains(name)) {
                errors.add(status);
            } else {
                String description = commonResponses.containsKey(name)
                        ? "[`" + name + "`](#common-responses)"
                        : description(response);
                statusesByDescription
                        .computeIfAbsent(description, any -> new ArrayList<>())
                        .add(status);
            }
        });
        out.append('\n');
        statusesByDescription.forEach((description, statuses) -> out.append("- ")
                .append(String.join(", ", statuses))
                .append(": ")
                .append(description)
                .append('\n'));
        if (!errors.isEmpty()) {
            out.append("- Errors: ").append(String.join(", ", errors)).append('\n');
        }
    }

    private void writeExamples(Route route) {
        List<String> lines = list(route.operation().get("x-examples")).stream()
                .map(HttpReference::map)
                .filter(example -> isInstructive(route, example))
                .map(example -> route.verb() + " " + exampleLine(example))
                .toList();
        if (!lines.isEmpty()) {
            out.append("\n```text\n").append(String.join("\n", lines)).append("\n```\n");
        }
    }

    /** Excludes the examples that only test validation, and those that only repeat the heading. */
    private static boolean isInstructive(Route route, Map<String, Object> example) {
        String path = text(example.get("path"));
        boolean repeatsHeading =
                path.equals(route.path()) && !example.containsKey("headers") && !example.containsKey("body");
        return path.startsWith("/")
                && !example.containsKey("repeat")
                && !repeatsHeading
                && !"invalid-parameter".equals(example.get("problem"));
    }

    private static String exampleLine(Map<String, Object> example) {
        StringBuilder line = new StringBuilder(text(example.get("path")));
        map(example.get("headers"))
                .forEach((name, value) ->
                        line.append("  ").append(name).append(": ").append(value));
        if (example.containsKey("body")) {
            line.append("  ").append(text(example.get("body")).replace("\\|", "|"));
        }
        line.append("  -> ").append(example.get("status"));
        return line + (example.containsKey("problem") ? " " + example.get("problem") : "");
    }
}
