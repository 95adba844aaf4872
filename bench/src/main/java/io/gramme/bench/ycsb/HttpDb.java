package io.gramme.bench.ycsb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Set;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * A YCSB binding for plain HTTP. Each thread has one connection to each node and chooses the node by the key's hash.
 *
 * <p>Properties: {@code urls} lists the nodes ({@code host:port,host:port}), {@code path} is the URL prefix of a key,
 * {@code ca} is the CA certificate file for nodes that use TLS, and {@code token} is the access token.
 */
public final class HttpDb extends PutGetDb {
    private static final byte[] NOTHING = {};

    private String path = "/";
    private String token = "";
    private SocketFactory sockets = SocketFactory.getDefault();
    private @Nullable KeepAliveConnection[] nodes = {};
    private String[] addresses = {};

    @Override
    public void init() throws DBException {
        path = getProperties().getProperty("path", "/v1/kv/ycsb/");
        addresses = getProperties().getProperty("urls", "127.0.0.1:7070").split(",", -1);
        nodes = new KeepAliveConnection[addresses.length];
        token = getProperties().getProperty("token", "");
        String authority = getProperties().getProperty("ca", "");
        try {
            sockets = authority.isEmpty() ? SocketFactory.getDefault() : trusting(authority);
        } catch (IOException | GeneralSecurityException unusable) {
            throw new DBException(unusable);
        }
    }

    private static SocketFactory trusting(String authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(Path.of(authority))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    @Override
    public void cleanup() throws DBException {
        for (KeepAliveConnection node : nodes) {
            try {
                if (node != null) {
                    node.close();
                }
            } catch (IOException fault) {
                throw new DBException(fault);
            }
        }
    }

    private interface Exchange {
        Status with(KeepAliveConnection node) throws IOException;
    }

    /** Runs one exchange. If the connection fails, the operation counts as an error and the next one reconnects. */
    private Status send(String key, Exchange exchange) {
        int index = Math.floorMod(key.hashCode(), addresses.length);
        try {
            KeepAliveConnection node = nodes[index];
            if (node != null && !node.isOpen()) {
                node.close();
                node = null;
            }
            if (node == null) {
                node = new KeepAliveConnection(addresses[index], sockets, token);
                nodes[index] = node;
            }
            return exchange.with(node);
        } catch (IOException fault) {
            nodes[index] = null;
            return Status.ERROR;
        }
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        return send(key, node -> {
            int status = node.exchange("GET", path + key, NOTHING);
            result.put(FIELD, new ByteArrayByteIterator(node.body()));
            if (status == 404) {
                return Status.NOT_FOUND;
            }
            return status == 200 ? Status.OK : Status.ERROR;
        });
    }

    @Override
    protected Status put(String key, byte[] value) {
        return send(key, node -> node.exchange("PUT", path + key, value) == 204 ? Status.OK : Status.ERROR);
    }
}
