package io.gramme.node.base.config;

import io.gramme.common.text.FileErrors;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFiles;
import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.config.GrammeConfig.Token;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;

/** Loads a configuration from all of its sources and validates it as a whole. */
public final class ConfigLoader {
    private static final String NO_FILE = "configuration";

    private final List<ConfigError> errors = new ArrayList<>();
    private final TextFiles files;
    private final YamlFile yaml;
    private final Layers layers = new Layers(errors);

    private ConfigLoader(ConfigSources sources) {
        this.files = sources.files();
        this.yaml =
                new YamlFile(sources.file().map(ConfigSources.TextFile::name).orElse(NO_FILE), errors);
    }

    /** Returns the configuration, or all errors in this order: file, environment, flags, values, cross-checks. */
    public static ConfigResult load(ConfigSources sources) {
        return new ConfigLoader(sources).result(sources);
    }

    private ConfigResult result(ConfigSources sources) {
        sources.file().ifPresent(file -> layers.applyFile(yaml, file.text()));
        layers.applyEnvironment(sources.environment());
        layers.applyFlags(sources.flags());
        Values values = new Values(layers.values(), errors);
        Optional<Secret> secret = secret(values, Schema.SECRET, Schema.SECRET_FILE);
        Optional<Secret> previous = secret(values, Schema.PREVIOUS_SECRET, Schema.PREVIOUS_SECRET_FILE);
        List<Token> tokens = tokens(values, layers.tokens());
        List<String> warnings = new ArrayList<>(new CrossChecks(values, !tokens.isEmpty()).run());
        tokens.forEach(token -> warnings.addAll(Token.patternWarnings(token.name(), token.buckets())));
        warnings.addAll(checkTls(values, sources.now()));
        if (!errors.isEmpty()) {
            sources.file().ifPresent(file -> yaml.reportHiddenCharacters(file.text()));
            return new Rejected(List.copyOf(errors));
        }
        GrammeConfig config = new ConfigBuilder(values).config(secret, previous, tokens);
        return new Loaded(
                config,
                effectiveSettings(values, tokens),
                List.copyOf(warnings),
                new ParsedSettings(values, config.cluster()));
    }

    private Optional<Secret> secret(
            Values values, Setting<Optional<Secret>> direct, Setting<Optional<String>> fileSetting) {
        Optional<String> path = values.get(fileSetting);
        if (path.isEmpty()) {
            return values.get(direct);
        }
        if (values.isSet(direct)) {
            values.reject(fileSetting, "is set together with " + direct.key() + "; set only one of them");
            return Optional.empty();
        }
        String text = readFile(values, fileSetting, path.get()).strip();
        try {
            Optional<Secret> secret = direct.type().parser().apply(text);
            // The previous secret's file may be empty: emptying it ends a rotation.
            boolean required = fileSetting.key().equals(Schema.SECRET_FILE.key());
            if (secret.isEmpty() && required && values.isValid(fileSetting)) {
                values.reject(fileSetting, "names an empty file");
            }
            return secret;
        } catch (IllegalArgumentException e) {
            values.reject(fileSetting, "must contain " + direct.type().expected() + "; " + e.getMessage());
            return Optional.empty();
        }
    }

    private List<Token> tokens(Values values, @Nullable Node inlineTokens) {
        Optional<String> path = values.get(Schema.TOKENS_FILE);
        if (path.isEmpty()) {
            return inlineTokens == null ? List.of() : new AccessTokenSettings(yaml, errors).read(inlineTokens);
        }
        if (inlineTokens != null) {
            values.reject(Schema.TOKENS_FILE, "is set together with auth.tokens; set only one of them");
            return List.of();
        }
        YamlFile tokensFile = new YamlFile(path.get(), errors);
        Node root = tokensFile.root(readFile(values, Schema.TOKENS_FILE, path.get()));
        return root == null ? List.of() : new AccessTokenSettings(tokensFile, errors).read(root);
    }

    /** Validates the TLS files and returns warnings about certificates that clients may reject. */
    private List<String> checkTls(Values values, Optional<Instant> now) {
        Tls tls = new ConfigBuilder(values).tls();
        if (!tls.isOn()) {
            return List.of();
        }
        Optional<String> host = new ConfigBuilder(values).listen().clientHost();
        return TlsFiles.read(tls, files, values::reject)
                .map(loaded -> loaded.warnings(now, host))
                .orElse(List.of());
    }

    private String readFile(Values values, Setting<?> setting, String path) {
        try {
            return files.read(path);
        } catch (IOException e) {
            values.reject(
                    setting,
                    "cannot be read: " + FileErrors.ofSecretFile(path, e).getMessage());
            return "";
        }
    }

    private List<ConfigResult.EffectiveSetting> effectiveSettings(Values values, List<Token> tokens) {
        List<ConfigResult.EffectiveSetting> effective = new ArrayList<>(values.effectiveSettings());
        Node node = layers.tokens();
        if (node != null) {
            String names = String.join(",", tokens.stream().map(Token::name).toList());
            effective.add(
                    Schema.keys().indexOf(Schema.TOKENS),
                    new ConfigResult.EffectiveSetting(Schema.TOKENS, "names " + names, yaml.location(node)));
        }
        return List.copyOf(effective);
    }
}
