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
 * @param faults errors for arguments that are not flags or lack a value
 */
public record ConfigArguments(Optional<String> file, Map<String, String> flags, List<Fault> faults) {
    private static final String FILE = "config";

    /** Parses the arguments. If a flag is repeated, the last one wins. */
    public static ConfigArguments parse(List<String> arguments) {
        Map<String, String> flags = new LinkedHashMap<>();
        List<Fault> faults = new ArrayList<>();
        for (int at = 0; at < arguments.size(); at++) {
            String argument = arguments.get(at).equals("-c") ? "--" + FILE : arguments.get(at);
            int equals = argument.indexOf('=');
            if (!argument.startsWith("--") || argument.length() < 3) {
                // After a secret's flag, a stray word may be the secret or a part of it.
                boolean hide = arguments.subList(0, at).stream().anyMatch(MisplacedSecrets::isMentionedIn);
                String label = hide ? "argument " + (at + 1) : MisplacedSecrets.key(argument);
                faults.add(new Fault(label, "", "command line", "is not a flag; flags look like --replication.n 3"));
            } else if (equals > 0) {
                flags.put(argument.substring(2, equals), argument.substring(equals + 1));
            } else if (argument.equals("--insecure")) {
                flags.put(Schema.INSECURE.key(), "true");
            } else if (at + 1 < arguments.size()) {
                at++;
                flags.put(argument.substring(2), arguments.get(at));
            } else {
                faults.add(new Fault(MisplacedSecrets.key(argument), "", "command line", "has no value"));
            }
        }
        Optional<String> file = Optional.ofNullable(flags.remove(FILE));
        return new ConfigArguments(file, Collections.unmodifiableMap(new TreeMap<>(flags)), List.copyOf(faults));
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return "ConfigArguments" + flags.keySet();
    }
}
