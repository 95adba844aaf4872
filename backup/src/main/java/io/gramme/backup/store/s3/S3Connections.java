package io.gramme.backup.store.s3;

import io.gramme.backup.store.S3Settings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.utils.FunctionalUtils;

/** Configures the SDK's client and its connections: the address of the bucket, the proxy, TLS and timeouts. */
final class S3Connections {
    static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private static final long CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final String LABEL = "[a-z0-9][a-z0-9-]{1,61}[a-z0-9]";

    private final S3Settings settings;
    private final long timeoutMillis;
    private final String region;
    private final TlsSockets sockets;
    private final @Nullable HttpsProxy proxy;

    /**
     * @param timeout shortens the waits for a connection and for the next bytes of a response
     * @throws IllegalArgumentException if the settings are invalid
     */
    S3Connections(S3Settings settings, String bucket, Duration timeout) {
        this.settings = settings;
        this.timeoutMillis = Math.max(1, timeout.toMillis());
        this.region = Objects.requireNonNullElse(
                settings.region(),
                settings.variable("AWS_REGION", settings.variable("AWS_DEFAULT_REGION", "us-east-1")));
        this.sockets = new TlsSockets(settings.variable("AWS_CA_BUNDLE", ""));
        this.proxy = HttpsProxy.of(settings, addressOf(bucket));
    }

    /** The scheme, host and port to which requests go. For AWS, the SDK may choose another host in the same domain. */
    private URI addressOf(String bucket) {
        URI endpoint = settings.endpoint();
        if (endpoint == null) {
            String domain = region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com";
            return URI.create("https://" + (bucket.matches(LABEL) ? bucket + "." : "") + "s3." + region + domain);
        } else if (endpoint.getHost() == null || !endpoint.toString().matches("(?i)https?://[^@?#]+")) {
            throw new IllegalArgumentException("--s3-endpoint must be a URL such as https://s3.example.com:9000");
        } else if (!settings.virtualHost()) {
            return endpoint;
        } else if (endpoint.getHost().matches("[\\d.]+|\\[.*") || !bucket.matches(LABEL)) {
            // The SDK would silently put the bucket into the path.
            throw new IllegalArgumentException("--s3-virtual-host needs an endpoint with a host name, and a bucket of 3"
                    + " to 63 lower-case letters, digits and hyphens; omit the option");
        }
        return URI.create(endpoint.getScheme() + "://" + bucket + "." + endpoint.getRawAuthority());
    }

    /** Names the service in messages. */
    String describe() {
        return Objects.toString(settings.endpoint(), "AWS S3") + (proxy == null ? "" : " (through " + proxy + ")");
    }

    S3Client newClient(Duration callTimeout) {
        // The JDK otherwise keeps five idle connections, and parallel reads would open a new one for most requests.
        System.getProperties().putIfAbsent("http.maxConnections", "64");
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(UrlConnectionHttpClient.create(uri -> FunctionalUtils.invokeSafely(() -> connect(uri))))
                .credentialsProvider(S3Credentials.provider(settings))
                .region(Region.of(region))
                // The mode "auto", which the environment could select, asks the cloud's metadata service.
                .defaultsMode(DefaultsMode.STANDARD)
                // Other services reject the SDK's checksums and chunks. Puts carry Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(all -> all.apiCallTimeout(callTimeout)
                        .retryStrategy(clockCorrection())
                        .defaultProfileFile(ProfileFile.aggregator().build()));
        if (settings.endpoint() != null) {
            builder.endpointOverride(settings.endpoint()).forcePathStyle(!settings.virtualHost());
        }
        return builder.build();
    }

    /** The SDK signs a request again with the service's time. All other retries are left to {@link S3Retries}. */
    private static RetryStrategy clockCorrection() {
        return DefaultRetryStrategy.standardStrategyBuilder()
                .useClientDefaults(false)
                .maxAttempts(2)
                .retryOnException(failure -> failure instanceof AwsServiceException e && e.isClockSkewException())
                .build();
    }

    private HttpURLConnection connect(URI uri) throws IOException {
        HttpURLConnection connection =
                proxy == null ? (HttpURLConnection) uri.toURL().openConnection() : proxy.connect(uri);
        connection.setConnectTimeout((int) Math.min(CONNECT_TIMEOUT_MILLIS, timeoutMillis));
        connection.setReadTimeout((int) Math.min(READ_TIMEOUT.toMillis(), timeoutMillis));
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(sockets);
        }
        return connection;
    }
}
