package io.gramme.conformance;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One loopback port in front of each node, which records the requests of one case and applies its faults. A further
 * port, which the ring does not list, stands for a load balancer in front of the first node. Thread-safe.
 */
final class FaultProxy implements AutoCloseable {
    private static final int BACKLOG = 256;

    final Nodes nodes;
    final List<Fault> faults = new CopyOnWriteArrayList<>();
    final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<String> authorities = new ArrayList<>();
    private final List<Closeable> resources = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> balancerConnections = new ArrayList<>();
    private final @Nullable SSLSocketFactory tls;
    private @Nullable SSLSocketFactory balancerTls;
    private boolean closed;

    /** @param refusing the number of ports, from the first, that refuse connections */
    FaultProxy(Nodes nodes, @Nullable SSLSocketFactory tls, int refusing) throws IOException {
        this.nodes = nodes;
        this.tls = tls;
        this.balancerTls = tls;
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        for (int i = 0; i <= nodes.addresses().size(); i++) {
            int node = i;
            if (node < refusing) {
                // A socket that is bound without listening keeps other programs from taking the port.
                Socket placeholder = closeLater(new Socket());
                placeholder.bind(new InetSocketAddress(loopback, 0));
                authorities.add("127.0.0.1:" + placeholder.getLocalPort());
            } else {
                ServerSocket listener = closeLater(new ServerSocket(0, BACKLOG, loopback));
                authorities.add("127.0.0.1:" + listener.getLocalPort());
                threads.execute(() -> accept(node, listener));
            }
        }
    }

    List<String> authorities() {
        return authorities.subList(0, nodes.addresses().size());
    }

    String balancer() {
        return authorities.get(nodes.addresses().size());
    }

    private void accept(int node, ServerSocket listener) {
        try {
            while (true) {
                Socket socket = listener.accept();
                synchronized (this) {
                    closeLater(socket);
                    boolean isBalancer = node == nodes.addresses().size();
                    if (isBalancer) {
                        balancerConnections.add(socket);
                    }
                    SSLSocketFactory encryption = isBalancer ? balancerTls : tls;
                    threads.execute(() -> serve(node, socket, encryption));
                }
            }
        } catch (IOException e) {
            // The case has ended.
        }
    }

    /** Closes the load balancer's connections, and gives its new ones another certificate. */
    synchronized void switchBalancer(SSLSocketFactory encryption) throws IOException {
        balancerTls = encryption;
        for (Socket connection : balancerConnections) {
            connection.close();
        }
    }

    private void serve(int node, Socket accepted, @Nullable SSLSocketFactory encryption) {
        try (Socket socket = encryption == null ? accepted : encryption.createSocket(accepted, null, true)) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            while (true) {
                new ProxyExchange(this, Request.read(node, in), out).run();
            }
        } catch (IOException | InterruptedException e) {
            // The client, a fault or the end of the case has closed the connection.
        }
    }

    /** Returns the first armed fault that applies. */
    @Nullable
    Fault claim(Request request, String line) {
        for (Fault fault : faults) {
            if (fault.claim(request, line)) {
                return fault;
            }
        }
        return null;
    }

    synchronized <T extends Closeable> T closeLater(T resource) throws IOException {
        if (closed) {
            resource.close();
            throw new IOException("the proxy is closed");
        }
        resources.add(resource);
        return resource;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        threads.shutdownNow();
        for (Closeable resource : resources) {
            resource.close();
        }
    }
}
