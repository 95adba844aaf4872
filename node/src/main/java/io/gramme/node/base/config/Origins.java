package io.gramme.node.base.config;

import java.net.URI;
import java.util.Locale;

/** Parses web origins into the form that browsers send: scheme, host, and the port unless it is the default. */
final class Origins {
    private Origins() {}

    static ValueType<String> origin() {
        return new ValueType<>("an origin such as https://app.example.org, or *", text -> {
            if (text.equals("*")) {
                return text;
            }
            URI uri;
            try {
                uri = URI.create(text);
            } catch (IllegalArgumentException e) {
                throw ValueType.invalid("");
            }
            String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
            if (uri.getHost() == null || !(scheme.equals("http") || scheme.equals("https"))) {
                throw ValueType.invalid("it must begin with http:// or https:// and include a host");
            }
            boolean hasExtraParts =
                    !(uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"))
                            || uri.getRawQuery() != null
                            || uri.getRawFragment() != null
                            || uri.getRawUserInfo() != null;
            if (hasExtraParts) {
                throw ValueType.invalid("an origin must end after the host and port");
            }
            int defaultPort = scheme.equals("http") ? 80 : 443;
            String port = uri.getPort() < 0 || uri.getPort() == defaultPort ? "" : ":" + uri.getPort();
            return scheme + "://" + uri.getHost().toLowerCase(Locale.ROOT) + port;
        });
    }
}
