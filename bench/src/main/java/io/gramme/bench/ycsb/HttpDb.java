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
    private static final byte[] EMPTY_BODY = {};

    private String path = "/";
    private String token = "";
    private SocketFactory socketFactory = SocketFactory.getDefault();
    private @Nullable KeepAliveConnection[] connections = {};
    private String[] addresses = {};

    @Override
    public void init() throws DBException {
        path = getProperties().getProperty("path", "/v1/kv/ycsb/");
        addresses = getProperties().getProperty("urls", "127.0.0.1:7070").split(",", -1);
        connections = new KeepAliveConnection[addresses.length];
        token = getProperties().getProperty("token", "");
        String caFile = getProperties().getProperty("ca", "");
        try {
            socketFactory = caFile.isEmpty() ? SocketFactory.getDefault() : tlsSocketFactory(caFile);
        } catch (IOException | GeneralSecurityException e) {
            throw new DBException(e);
        }
    }

    private static SocketFactory tlsSocketFactory(String caFile) throws IOException, GeneralSecurityException {
        KeyStore trustStore = KeyStore.getInstance(KeyStore.getDefaultType());
        trustStore.load(null, null);
        try (InputStream file = Files.newInputStream(Path.of(caFile))) {
            trustStore.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trustFactory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustFactory.init(trustStore);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustFactory.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    @Override
    public void cleanup() throws DBException {
        for (KeepAliveConnection connection : connections) {
            try {
                if (connection != null) {
                    connection.close();
                }
            } catch (IOException e) {
                throw new DBException(e);
            }
        }
    }

    private interface Exchange {
        Status with(KeepAliveConnection connection) throws IOException;
    }

    /** Runs one exchange. If the connection fails, the operation counts as an error and the next one reconnects. */
    private Status send(String key, Exchange exchange) {
        int index = Math.floorMod(key.hashCode(), addresses.length);
        try {
            KeepAliveConnection connection = connections[index];
            if (connection != null && !connection.isOpen()) {
                connection.close();
                connection = null;
            }
            if (connection == null) {
                connection = new KeepAliveConnection(addresses[index], socketFactory, token);
                connections[index] = connection;
            }
            return exchange.with(connection);
        } catch (IOException e) {
            connections[index] = null;
            return Status.ERROR;
        }
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        return send(key, connection -> {
            int status = connection.exchange("GET", path + key, EMPTY_BODY);
            result.put(FIELD, new ByteArrayByteIterator(connection.body()));
            if (status == 404) {
                return Status.NOT_FOUND;
            }
            return status == 200 ? Status.OK : Status.ERROR;
        });
    }

    @Override
    protected Status put(String key, byte[] value) {
        return send(key, connection -> connection.exchange("PUT", path + key, value) == 204 ? Status.OK : Status.ERROR);
    }
}
