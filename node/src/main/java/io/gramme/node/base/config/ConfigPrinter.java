package io.gramme.node.base.config;

import io.gramme.node.base.config.ConfigResult.EffectiveSetting;
import java.util.List;
import java.util.Locale;

/** Prints a configuration as YAML that loads as the same configuration, except for secrets and access tokens. */
public final class ConfigPrinter {
    private ConfigPrinter() {}

    /**
     * Prints the settings, grouped by section.
     *
     * @param withOrigin whether to add each setting's origin as a comment
     */
    public static String print(List<EffectiveSetting> settings, boolean withOrigin) {
        StringBuilder out = new StringBuilder();
        String section = "";
        for (EffectiveSetting setting : settings) {
            int dot = setting.key().indexOf('.');
            if (!setting.key().substring(0, dot).equals(section)) {
                section = setting.key().substring(0, dot);
                out.append(section).append(":\n");
            }
            String line = setting.key().equals(Schema.TOKENS)
                    ? "  # " + setting.key().substring(dot + 1) + ": " + setting.text()
                    : "  " + setting.key().substring(dot + 1) + ": " + quoted(setting.text());
            out.append(withOrigin ? String.format(Locale.ROOT, "%-52s # %s", line, setting.origin()) : line)
                    .append('\n');
        }
        return out.toString();
    }

    /** Quotes the text unless it is unambiguous as a plain YAML scalar. */
    private static String quoted(String text) {
        if (text.matches("[A-Za-z0-9][A-Za-z0-9._/%-]*")) {
            return text;
        }
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
