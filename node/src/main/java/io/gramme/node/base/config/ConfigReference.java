package io.gramme.node.base.config;

import java.util.Locale;

/** Generates {@code docs/reference/configuration.md} from the schema. A test checks that the file is current. */
public final class ConfigReference {
    private static final String HEADER = """
            # Configuration

            This page is generated from the code (`ConfigReference`); do not edit it by hand.

            Each setting has a default. `gramme.yaml` overrides it, the environment overrides the file, and a flag overrides
            the environment:

            | source | form |
            |---|---|
            | `gramme.yaml` | `replication: {n: 3}` |
            | environment | `GRAMME_REPLICATION_N=3` |
            | flag | `--replication.n 3` or `--replication.n=3` |

            Durations, sizes and booleans accept the [common notations](limits.md#durations-sizes-and-booleans), such as `2 h`, `64KB` and `Yes`.
            Keywords are case-insensitive. In environment variables and flags, lists are separated by commas.

            A node does not start if its configuration is invalid or has an unknown key. It reports all errors together,
            each with the value, its origin and the allowed values. `gramme config check` runs the same checks without
            starting a node, and `gramme config print --show-origin` shows the effective settings.

            `gramme config check` also loads the certificate into the TLS library, and warns if a listen address does
            not belong to the machine or the user cannot write to `node.dataDir`. Because the node may be running, it
            does not check whether the ports are free or whether the data directory matches the settings.

            Settings that are marked *local* may differ between nodes. `gramme doctor` warns if any other setting or an
            access token in a file differs; with admin permission, it also compares secrets, by fingerprints that are too
            short to reveal them. A node whose files have changed since its start reports `config-changed`.
            """;
    private static final String TOKENS = """

            `auth.tokens` lists at most 1000 access tokens, either in `gramme.yaml` or in `auth.tokensFile`:

            | field | values | meaning |
            |---|---|---|
            | `name` | 1 to 64 letters, digits, '.', '_' or '-' | Unique name of the client, shown in logs. |
            | `hash` | `sha256:` and 64 hex digits | SHA-256 of the token; the token itself is not stored. |
            | `allow` | list of `read`, `write`, `admin`, `backup` | The token's permissions. |
            | `buckets` | list of names | Buckets that the token may access; all if omitted. |
            | `requests` | a rate, such as `100/s` | Maximum requests per second on this node; unlimited if omitted. |
            | `bytes` | a rate, such as `10MiB/s` | Maximum body bytes per second on this node, both ways; unlimited if omitted. |
            | `chargeWork` | `true` or `false` | Whether these limits also count the work of batches, clears, counts and patches. |
            """;

    private ConfigReference() {}

    /** The page, as Markdown. */
    public static String markdown() {
        StringBuilder out = new StringBuilder(HEADER);
        String section = "";
        for (Setting<?> setting : Schema.ALL) {
            if (!setting.section().equals(section)) {
                section = setting.section();
                out.append("\n## ").append(section).append("\n\n");
                out.append("| key | default | values | meaning |\n|---|---|---|---|\n");
            }
            out.append(row(setting));
        }
        int logSectionIndex = out.indexOf("\n## log\n");
        return out.insert(logSectionIndex, TOKENS).toString();
    }

    private static String row(Setting<?> setting) {
        String defaultCell = setting.defaultText().isEmpty() ? "empty" : "`" + setting.defaultText() + "`";
        return String.format(
                Locale.ROOT,
                "| `%s`<br>`%s`%s | %s | %s | %s |\n",
                setting.key(),
                setting.environmentVariable(),
                ParsedSettings.LOCAL.contains(setting) ? "<br>local" : "",
                defaultCell,
                setting.type().expected(),
                setting.description());
    }
}
