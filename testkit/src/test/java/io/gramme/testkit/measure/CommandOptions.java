package io.gramme.testkit.measure;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The {@code --name value} options of a measuring command. */
public final class CommandOptions {
    private final Map<String, String> values = new LinkedHashMap<>();

    /**
     * Parses the arguments. An option whose default is a number accepts only positive whole numbers.
     *
     * @param defaults {@code name=value} pairs, separated by spaces; a later pair overrides an earlier one
     * @throws IllegalArgumentException if an option is unknown or its value is invalid
     */
    public CommandOptions(String defaults, List<String> arguments) {
        for (String pair : defaults.split(" ")) {
            values.put("--" + pair.split("=", 2)[0], pair.split("=", 2)[1]);
        }
        for (int i = 0; i < arguments.size(); i += 2) {
            String name = arguments.get(i);
            if (!values.containsKey(name)) {
                throw new IllegalArgumentException(
                        "unknown option '" + name + "'; use " + String.join(", ", values.keySet()));
            }
            if (i + 1 == arguments.size()) {
                throw new IllegalArgumentException(name + " needs a value");
            }
            String value = arguments.get(i + 1);
            if (values.get(name).matches("[0-9]+") && !value.matches("[1-9][0-9]{0,8}")) {
                throw new IllegalArgumentException(
                        name + " must be a whole number from 1 to 999999999, not '" + value + "'");
            }
            values.put(name, value);
        }
    }

    public String text(String name) {
        return values.get("--" + name);
    }

    public int number(String name) {
        return Integer.parseInt(text(name));
    }

    /** Returns the comma-separated parts of a value. */
    public List<String> list(String name) {
        return text(name).isEmpty() ? List.of() : List.of(text(name).split(",", -1));
    }

    /** Returns the unpacked distribution that an option names. */
    public Path distribution(String name) {
        Path home = Path.of(text(name)).toAbsolutePath().normalize();
        if (!Files.isExecutable(home.resolve("bin/gramme"))) {
            throw new IllegalArgumentException("--" + name + " needs an unpacked distribution, but " + home
                    + " has no bin/gramme; build one with ./mvnw verify");
        }
        return home;
    }

    /** Returns the options that have a value, in command-line form. */
    @Override
    public String toString() {
        return values.entrySet().stream()
                .filter(option -> !option.getValue().isEmpty())
                .map(option -> option.getKey() + " " + option.getValue())
                .collect(Collectors.joining(" "));
    }
}
