package io.gramme.backup.store.s3;

import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.backup.store.StoreRefusedException;
import io.gramme.common.text.Units;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects under a prefix of a bucket, with only the requests that every S3-compatible service supports. */
public final class S3Store implements ObjectStore {
    private static final Pattern LOCATION = Pattern.compile("(?i)s3://([\\w.-]+)(/.*)?");
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(3);

    private final S3Client client;
    private final S3Retries retries;
    private final Duration callTimeout;
    private final String service;
    private final String bucket;
    /** Empty, or ends with a slash. */
    private final String root;

    /**
     * @param timeout how long a failed read is retried
     * @throws IllegalArgumentException if the location or the settings are invalid
     */
    public static ObjectStore open(String location, S3Settings settings, Duration timeout, Consumer<String> onRetry) {
        return new S3Store(location, settings, timeout, onRetry, CALL_TIMEOUT);
    }

    /** @param callTimeout the limit of one attempt, even if its transfer makes progress */
    S3Store(String location, S3Settings settings, Duration timeout, Consumer<String> onRetry, Duration callTimeout) {
        Matcher parts = LOCATION.matcher(location);
        String path = parts.matches() ? (Objects.toString(parts.group(2), "") + "/").replaceAll("/+", "/") : "";
        if (path.isEmpty() || path.contains("/./") || path.contains("/../")) {
            throw new IllegalArgumentException("write it as s3://BUCKET or s3://BUCKET/PREFIX");
        }
        bucket = parts.group(1);
        root = path.substring(1);
        this.callTimeout = callTimeout;
        S3Connections connections = new S3Connections(settings, bucket, timeout);
        service = connections.describe();
        client = connections.newClient(callTimeout);
        retries = new S3Retries(
                timeout,
                cause -> onRetry.accept(failure("read", cause).getMessage() + "; retrying for up to "
                        + Units.formatMillis(timeout.toMillis())));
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
            retries.briefly(() ->
                    client.putObject(put -> put.bucket(bucket).key(root + name).contentMD5(md5), body));
        } catch (RuntimeException e) {
            if (!S3Failures.isPermanent(e) && !S3Failures.isBrokenConnection(e)) {
                throw failure("write " + name, e);
            }
            requireStored(name, bytes, e);
        }
    }

    /**
     * A write-once bucket refuses the retry of an upload whose response was lost, so a refused upload is read back. If
     * the service has refused it by closing the connection, this request also shows the reason.
     */
    private void requireStored(String name, byte[] bytes, RuntimeException refusal) throws IOException {
        boolean exists = false;
        try {
            if (Arrays.equals(bytes, retries.briefly(() -> download(name, null)))) {
                return;
            }
            exists = true;
        } catch (RuntimeException e) {
            if (!S3Failures.isPermanent(refusal) && !S3Failures.code(e).equals("NoSuchKey")) {
                throw failure("write " + name, e);
            }
        }
        if (S3Failures.isPermanent(refusal)) {
            throw failure("write " + name, refusal);
        }
        String message = "cannot write " + name + " in " + location() + ": " + service + " closed the connection;"
                + " check the permission to " + (exists ? "overwrite" : "write") + ", the quota and the network";
        throw exists ? new StoreRefusedException(message, refusal) : new IOException(message, refusal);
    }

    @Override
    public byte[] get(String name) throws IOException {
        return read(name, null);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        return read(name, new S3Download.Range(offset, length));
    }

    private byte[] read(String name, S3Download.@Nullable Range range) throws IOException {
        try {
            return retries.untilTimeout(() -> download(name, range));
        } catch (RuntimeException e) {
            return switch (S3Failures.code(e)) {
                case "InvalidRange" -> new byte[0];
                case "NoSuchKey" -> throw new NoSuchFileException(location() + "/" + name);
                default -> throw failure("read " + name, e);
            };
        }
    }

    private byte[] download(String name, S3Download.@Nullable Range range) {
        return new S3Download(range, callTimeout).run(client, bucket, root + name);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        SortedMap<String, Long> objects = new TreeMap<>();
        visitPages(ListObjectsV2Request.builder().prefix(root + prefix).delimiter("/"), page -> {
            page.contents().stream()
                    .filter(S3Store::isObject)
                    .forEach(object -> objects.put(object.key().substring(root.length()), object.size()));
            return false;
        });
        return objects;
    }

    @Override
    public List<String> directories() throws IOException {
        List<String> prefixes = new ArrayList<>();
        visitPages(ListObjectsV2Request.builder().prefix(root).delimiter("/"), page -> {
            page.commonPrefixes().forEach(directory -> prefixes.add(directory.prefix()));
            return false;
        });
        List<String> names = new ArrayList<>();
        for (String prefix : prefixes) {
            // SeaweedFS lists a directory for minutes after its last object was deleted.
            if (visitPages(
                    ListObjectsV2Request.builder().prefix(prefix).maxKeys(10),
                    page -> page.contents().stream().anyMatch(S3Store::isObject))) {
                names.add(prefix.substring(root.length(), prefix.length() - 1));
            }
        }
        return names;
    }

    /** Web consoles represent a folder by an empty object. */
    private static boolean isObject(S3Object object) {
        return !object.key().endsWith("/");
    }

    /** Visits the pages of a list until one is sufficient, and returns whether one was. */
    private boolean visitPages(ListObjectsV2Request.Builder request, Predicate<ListObjectsV2Response> isSufficient)
            throws IOException {
        Set<String> tokens = new HashSet<>();
        try {
            while (true) {
                ListObjectsV2Response page = retries.untilTimeout(() -> fetchPage(request));
                String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
                if (isSufficient.test(page)) {
                    return true;
                } else if (!Objects.requireNonNullElse(page.isTruncated(), !token.isEmpty())) {
                    return false;
                } else if (token.isEmpty() || !tokens.add(token)) {
                    throw new S3Failures.TruncatedList();
                }
                request.continuationToken(token);
            }
        } catch (RuntimeException e) {
            throw failure("list the objects", e);
        }
    }

    private ListObjectsV2Response fetchPage(ListObjectsV2Request.Builder request) {
        ListObjectsV2Response page = client.listObjectsV2(request.bucket(bucket).build());
        // The SDK parses any well-formed page, such as a web console's, as an empty list.
        if (page.name() == null && page.isTruncated() == null) {
            throw new IllegalStateException(S3Failures.NOT_S3);
        }
        return page;
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            retries.briefly(
                    () -> client.deleteObject(delete -> delete.bucket(bucket).key(root + name)));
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
