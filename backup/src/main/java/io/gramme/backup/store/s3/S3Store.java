package io.gramme.backup.store.s3;

import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.backup.store.StoreRefusedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.pagination.sync.SdkIterable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.FunctionalUtils;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects under a prefix of a bucket, with only the requests that every S3-compatible service supports. */
public final class S3Store implements ObjectStore {
    private static final Pattern LOCATION = Pattern.compile("(?i)s3://([\\w.-]+)(/.*)?");
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final S3Client client;
    private final Duration callTimeout;
    private final String service;
    private final String bucket;
    /** Empty, or ends with a slash. */
    private final String root;

    /** @throws IllegalArgumentException if the location or the settings are invalid */
    public static ObjectStore open(String location, S3Settings settings) {
        return new S3Store(location, settings, CALL_TIMEOUT);
    }

    S3Store(String location, S3Settings settings, Duration callTimeout) {
        Matcher parts = LOCATION.matcher(location);
        String path = parts.matches() ? (Objects.toString(parts.group(2), "") + "/").replaceAll("/+", "/") : "";
        if (path.isEmpty() || path.contains("/./") || path.contains("/../")) {
            throw new IllegalArgumentException("write it as s3://BUCKET or s3://BUCKET/PREFIX");
        }
        bucket = parts.group(1);
        root = path.substring(1);
        URI endpoint = settings.endpoint();
        if (endpoint != null
                && (endpoint.getHost() == null || !endpoint.toString().matches("(?i)https?://[^@?#]+"))) {
            throw new IllegalArgumentException("--s3-endpoint must be a URL such as https://s3.example.com:9000");
        }
        service = endpoint == null ? "AWS S3" : endpoint.toString();
        this.callTimeout = callTimeout;
        client = client(settings, callTimeout);
    }

    private static S3Client client(S3Settings settings, Duration callTimeout) {
        String region = settings.variable("AWS_REGION", settings.variable("AWS_DEFAULT_REGION", "us-east-1"));
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(http(settings))
                .credentialsProvider(S3Credentials.provider(settings))
                .region(Region.of(Objects.requireNonNullElse(settings.region(), region)))
                // The mode "auto", which the environment could select, asks the cloud's metadata service.
                .defaultsMode(DefaultsMode.STANDARD)
                // Other services reject the SDK's checksums and chunks. Puts carry Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(all -> all.apiCallTimeout(callTimeout)
                        .defaultProfileFile(ProfileFile.aggregator().build()));
        if (settings.endpoint() != null) {
            builder.endpointOverride(settings.endpoint()).forcePathStyle(true);
        }
        return builder.build();
    }

    private static SdkHttpClient http(S3Settings settings) {
        // The JDK otherwise keeps five idle connections, and parallel reads would open a new one for most requests.
        System.getProperties().putIfAbsent("http.maxConnections", "64");
        TlsSockets sockets = new TlsSockets(settings.variable("AWS_CA_BUNDLE", ""));
        return UrlConnectionHttpClient.create(uri -> {
            HttpURLConnection connection = (HttpURLConnection)
                    FunctionalUtils.invokeSafely(() -> uri.toURL().openConnection());
            connection.setConnectTimeout(5_000);
            connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
            if (connection instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(sockets);
            }
            return connection;
        });
    }

    @Override
    public String location() {
        return ("s3://" + bucket + "/" + root).replaceFirst("/$", "");
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        RequestBody body = RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream");
        String md5 = Md5Utils.md5AsBase64(bytes);
        try {
            client.putObject(put -> put.bucket(bucket).key(root + name).contentMD5(md5), body);
        } catch (RuntimeException e) {
            if (S3Failures.isBrokenConnection(e)) {
                // A service may refuse an upload by closing the connection. A small request shows the reason.
                list(name);
                throw new IOException(
                        "cannot write " + name + " in " + location() + ": " + service + " closed the connection;"
                                + " check the permission to write, the quota and the network",
                        e);
            }
            throw failure("write " + name, e);
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        return read(name, null);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        // HTTP has no empty range.
        byte[] bytes = read(name, "bytes=" + offset + "-" + (offset + Math.max(1, length) - 1));
        return bytes.length > length ? Arrays.copyOf(bytes, length) : bytes;
    }

    private byte[] read(String name, @Nullable String range) throws IOException {
        try {
            long deadlineNanos = System.nanoTime() + callTimeout.toNanos();
            return client.getObject(
                    get -> get.bucket(bucket)
                            .key(root + name)
                            .range(range)
                            .overrideConfiguration(call -> call.apiCallTimeout(callTimeout.plus(READ_TIMEOUT))),
                    (response, body) -> readUntil(body, deadlineNanos));
        } catch (RuntimeException e) {
            return switch (S3Failures.code(e)) {
                case "InvalidRange" -> new byte[0];
                case "NoSuchKey" -> throw new NoSuchFileException(location() + "/" + name);
                default -> throw failure("read " + name, e);
            };
        }
    }

    /**
     * The SDK's timeout cannot end a body that trickles, because closing it needs a lock that the reader holds. It must
     * not even be waiting for that lock when this deadline passes: the JDK then drains the body, and blocks the SDK.
     */
    private byte[] readUntil(AbortableInputStream body, long deadlineNanos) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] buffer = new byte[1 << 16];
        try {
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                bytes.write(buffer, 0, count);
                if (System.nanoTime() - deadlineNanos > 0) {
                    body.abort();
                    throw ApiCallTimeoutException.create(callTimeout.toMillis());
                }
            }
        } catch (IOException e) {
            throw RetryableException.create("the response broke off", e);
        }
        return bytes.toByteArray();
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        SortedMap<String, Long> objects = new TreeMap<>();
        forEachPage(
                prefix,
                page -> page.contents().stream()
                        .filter(S3Store::isObject)
                        .forEach(object -> objects.put(object.key().substring(root.length()), object.size())));
        return objects;
    }

    @Override
    public List<String> directories() throws IOException {
        List<String> names = new ArrayList<>();
        forEachPage(
                "",
                page -> page.commonPrefixes().stream()
                        .map(CommonPrefix::prefix)
                        .filter(this::hasObjects)
                        .forEach(name -> names.add(name.substring(root.length(), name.length() - 1))));
        return names;
    }

    /** SeaweedFS lists a directory for minutes after its last object was deleted. */
    private boolean hasObjects(String directory) {
        SdkIterable<S3Object> objects = client.listObjectsV2Paginator(
                        list -> list.bucket(bucket).prefix(directory).maxKeys(10))
                .contents();
        return objects.stream().anyMatch(S3Store::isObject);
    }

    /** Web consoles represent a folder by an empty object. */
    private static boolean isObject(S3Object object) {
        return !object.key().endsWith("/");
    }

    private void forEachPage(String prefix, Consumer<ListObjectsV2Response> action) throws IOException {
        try {
            client.listObjectsV2Paginator(
                            list -> list.bucket(bucket).prefix(root + prefix).delimiter("/"))
                    .forEach(page -> {
                        // The SDK parses any well-formed page, such as a web console's, as an empty list.
                        if (page.name() == null && page.isTruncated() == null) {
                            throw new IllegalStateException(S3Failures.NOT_S3);
                        }
                        action.accept(page);
                    });
        } catch (RuntimeException e) {
            throw failure("list the objects", e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(root + name));
        } catch (RuntimeException e) {
            if (!S3Failures.code(e).equals("NoSuchKey")) {
                throw failure("delete " + name, e);
            }
        }
    }

    private IOException failure(String action, RuntimeException cause) {
        String message = "cannot " + action + " in " + location() + ": " + S3Failures.describe(cause, service);
        return S3Failures.isPermanent(cause)
                ? new StoreRefusedException(message, cause)
                : new IOException(message, cause);
    }

    @Override
    public void close() {
        client.close();
    }
}
