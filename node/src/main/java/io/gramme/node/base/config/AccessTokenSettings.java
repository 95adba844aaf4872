package io.gramme.node.base.config;

import io.gramme.common.text.Suggestions;
import io.gramme.common.text.Units;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.config.GrammeConfig.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;

/** Parses the list of access tokens. Each has a name, a hash, permissions, and optionally buckets and limits. */
final class AccessTokenSettings {
    private static final int MAX_TOKENS = 1_000;
    private static final List<String> FIELDS =
            List.of("name", "hash", "allow", "buckets", "requests", "bytes", "chargeWork");

    private final YamlFile file;
    private final List<ConfigError> errors;

    AccessTokenSettings(YamlFile file, List<ConfigError> errors) {
        this.file = file;
        this.errors = errors;
    }

    List<Token> read(Node list) {
        List<Node> elements = file.elements(Schema.TOKENS, list);
        if (elements.size() > MAX_TOKENS) {
            errors.add(new ConfigError(
                    Schema.TOKENS,
                    "",
                    file.location(list),
                    "has " + elements.size() + " entries, at most " + MAX_TOKENS));
            return List.of();
        }
        List<Token> tokens = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (int i = 0; i < elements.size(); i++) {
            Token token = token(Schema.TOKENS + "[" + i + "]", elements.get(i));
            if (!names.add(token.name())) {
                errors.add(new ConfigError(
                        Schema.TOKENS, token.name(), file.location(elements.get(i)), "is the name of two tokens"));
            }
            tokens.add(token);
        }
        return List.copyOf(tokens);
    }

    private Token token(String key, Node node) {
        Map<String, Node> fields = file.mapping(key, node);
        for (String field : fields.keySet()) {
            if (!FIELDS.contains(field)) {
                String hint = Suggestions.didYouMean(field, FIELDS);
                errors.add(new ConfigError(
                        key + "." + MisplacedSecrets.redactKey(field),
                        "",
                        file.location(node),
                        ("unknown key; " + hint).strip()));
            }
        }
        String name = requiredField(key, "name", fields, node);
        String hash = requiredField(key, "hash", fields, node).toLowerCase(Locale.ROOT);
        if (!name.isEmpty() && !name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            addError(key + ".name", name, node, ValueTypes.name(64).expected());
        }
        if (!hash.isEmpty() && !hash.matches("sha256:[0-9a-f]{64}")) {
            addError(key + ".hash", "***", node, "sha256: and the 64 hex digits of the token's SHA-256");
        }
        Token token = new Token(
                name,
                hash.replace("sha256:", ""),
                permissions(key, fields, node),
                buckets(key, fields),
                limit(key, "requests", fields, AccessTokenLimits.REQUESTS),
                limit(key, "bytes", fields, AccessTokenLimits.BYTES),
                flag(key + ".chargeWork", fields.get("chargeWork")));
        if (token.chargesWork() && !fields.containsKey("requests") && !fields.containsKey("bytes")) {
            addError(key + ".chargeWork", "true", node, "combined with a limit to charge: requests or bytes");
        }
        if (token.permissions().contains(Permission.BACKUP) && !token.buckets().isEmpty()) {
            addError(key + ".buckets", "", node, "left out, because backup applies to the whole cluster");
        }
        return token;
    }

    private boolean flag(String key, @Nullable Node node) {
        String text = node == null ? null : file.text(key, node);
        if (node == null || text == null) {
            return false;
        }
        try {
            return Units.parseBoolean(text);
        } catch (IllegalArgumentException e) {
            addError(key, text, node, "true or false");
            return false;
        }
    }

    /** The limit, or 0 if none is set. */
    private long limit(String key, String name, Map<String, Node> fields, AccessTokenLimits limits) {
        Node node = fields.get(name);
        String text = node == null ? null : file.text(key + "." + name, node);
        if (node == null || text == null) {
            return 0;
        }
        try {
            return limits.parse(text);
        } catch (IllegalArgumentException e) {
            addError(key + "." + name, text, node, limits.expected());
            return 0;
        }
    }

    private List<Permission> permissions(String key, Map<String, Node> fields, Node token) {
        Node node = fields.get("allow");
        Set<Permission> permissions = new TreeSet<>();
        int errorsBefore = errors.size();
        for (String permission : node == null ? List.<String>of() : file.texts(key + ".allow", node)) {
            try {
                permissions.add(ValueTypes.choice(Permission.class, Permission::text)
                        .parser()
                        .apply(permission));
            } catch (IllegalArgumentException e) {
                addError(
                        key + ".allow",
                        permission,
                        token,
                        ValueTypes.choice(Permission.class, Permission::text).expected());
            }
        }
        if (permissions.isEmpty() && errors.size() == errorsBefore) {
            addError(key + ".allow", "", token, "a list of read, write, admin, backup");
        }
        return List.copyOf(permissions);
    }

    private List<String> buckets(String key, Map<String, Node> fields) {
        Node node = fields.get("buckets");
        return node == null ? List.of() : List.copyOf(file.texts(key + ".buckets", node));
    }

    private String requiredField(String key, String name, Map<String, Node> fields, Node token) {
        Node node = fields.get(name);
        String text = node == null ? "" : file.text(key + "." + name, node);
        if (node == null || "".equals(text)) {
            errors.add(new ConfigError(key + "." + name, "", file.location(token), "is missing"));
        }
        return text == null ? "" : text;
    }

    private void addError(String key, String value, Node node, String expected) {
        errors.add(new ConfigError(key, value, file.location(node), "must be " + expected));
    }
}
