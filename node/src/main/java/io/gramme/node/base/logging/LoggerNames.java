package io.gramme.node.base.logging;

import java.util.List;
import java.util.Map;

/** Translates the logger names of release 0.3.0, which scripts may pass, to the packages of the current layers. */
final class LoggerNames {
    private static final String NODE_PACKAGE_PREFIX = "io.gramme.node.";
    private static final Map<String, String> PACKAGES_BY_LAYER = Map.of(
            "api", "http audit",
            "replication", "coordinator handoff repair restore purge rebalance snapshot",
            "cluster", "transport membership register topology clocks spread buckets access",
            "store", "causality tree storage",
            "base", "runtime config logging tls metrics traces requests admission background");

    private LoggerNames() {}

    /** Returns the name with its layer inserted, or unchanged if it needs no translation. */
    static String translate(String name) {
        if (!name.startsWith(NODE_PACKAGE_PREFIX)) {
            return name;
        }
        String relativeName = name.substring(NODE_PACKAGE_PREFIX.length());
        String topPackage = relativeName.split("\\.", 2)[0];
        return PACKAGES_BY_LAYER.entrySet().stream()
                .filter(layer -> List.of(layer.getValue().split(" ")).contains(topPackage))
                .map(layer ->
                        NODE_PACKAGE_PREFIX + layer.getKey() + "." + relativeName.replaceFirst("^spread", "metadata"))
                .findAny()
                .orElse(name);
    }
}
