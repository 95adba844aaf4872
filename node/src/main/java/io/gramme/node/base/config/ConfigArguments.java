package io.gramme.node.base.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's command line: {@code -c FILE} or {@code --config FILE}, {@code --insecure}, and {@code --section.name VALUE}
 * or {@code --section.name=VALUE} for any setting.
 *
 * @param file the configuration file, if one was given
 * @param flags the values by key; keys are not validated here
 * @param errors errors for arguments that are not flags or lack a value
 */
public record ConfigArguments(Optional<String> file, Map<String, String> flags, List<ConfigError> errors) {
    private static final String CONFIG_FLAG = "config";

    /** Parses the arguments. If a flag is repeated, the last one wins. */
    public static ConfigArguments parse(List<String> arguments) {
        Map<String, String> flags = new LinkedHashMap<>();
        List<ConfigError> errors = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i).equals("-c") ? "--" + CONFIG_FLAG : arguments.get(i);
            int equalsIndex = argument.indexOf('=');
            if (!argument.startsWith("--") || argument.length() < 3) {
                // After a secret's flag, a stray word may be the secret or a part of it.
                boolean hide = arguments.subList(0, i).stream().anyMatch(MisplacedSecrets::isMentionedIn);
                String label = hide ? "argument " + (i + 1) : MisplacedSecrets.redactKey(argument);
                errors.add(
                        new ConfigError(label, "", "command line", "is not a flag; flags look like --replication.n 3"));
            } else if (equalsIndex > 0) {
                flags.put(argument.substring(2, equalsIndex), argument.substring(equalsIndex + 1));
            } else if (argument.equals("--insecure")) {
                flags.put(Schema.INSECURE.key(), "true");
            } else if (i + 1 < arguments.size()) {
                i++;
                flags.put(argument.substring(2), arguments.get(i));
            } else {
                errors.add(new ConfigError(MisplacedSecrets.redactKey(argument), "", "command line", "has no value"));
            }
        }
        Optional<String> file = Optional.ofNullable(flags.remove(CONFIG_FLAG));
        return new ConfigArguments(file, Collections.unmodifiableMap(new TreeMap<>(flags)), List.copyOf(errors));
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return "ConfigArguments" + flags.keySet();
    }
}
