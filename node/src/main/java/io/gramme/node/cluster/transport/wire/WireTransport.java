package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.EncryptedDatagrams;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node's transport over the {@link Network} that its shards are given. */
public final class WireTransport implements NodeTransport {
    /** The inbound connections that a shard accepts in addition to those of the known nodes. */
    static final int SPARE_CONNECTIONS = 1024;

    private final NodePorts ports;
    private final EncryptedDatagrams datagrams;
    private final Shards shards;
    private final List<ShardTransport> transports = new ArrayList<>();
    private Consumer<NodeId> onPeerConnected = peer -> {};
    private @Nullable OtherClusterListener otherClusterListener;

    /** @param shards the ports of each shard; the first is the control loop's */
    public WireTransport(NodePorts ports, List<ShardPorts> shards, Datagrams datagrams, Hello hello) {
        this.ports = ports;
        this.datagrams = new EncryptedDatagrams(datagrams, ports.secret(), ports.challenges());
        this.shards = new Shards(shards.size());
        for (ShardPorts shard : shards) {
            transports.add(new ShardTransport(this, shard, hello));
        }
    }

    /** Starts every shard's keep-alive. Call after registering the handlers and before peers can connect. */
    public void start() {
        runOnEachShard(ShardTransport::start);
    }

    /** Whether peers encrypt their connections to this node. */
    public boolean encrypts() {
        return transports.get(Shards.CONTROL).encrypts();
    }

    /** See {@link ShardTransport#limitVersion}. For tests of clusters with older releases. */
    void limitVersion(int version) {
        transports.forEach(shard -> shard.limitVersion(version));
    }

    /** Accepts an inbound stream. Call on that shard's event loop. */
    public void accept(int shard, Pipe pipe) {
        transports.get(shard).accept(pipe);
    }

    /** Closes all connections. In-flight requests are lost. */
    public void close() {
        runOnEachShard(ShardTransport::close);
    }

    @Override
    public Transport shard(int shard) {
        return transports.get(shard);
    }

    @Override
    public Datagrams datagrams() {
        return datagrams;
    }

    @Override
    public void publish(PeerDirectory directory) {
        runOnEachShard(shard -> shard.onDirectory(directory));
    }

    @Override
    public void announce(Hello hello) {
        runOnEachShard(shard -> shard.onHello(hello));
    }

    @Override
    public void requireEncryption(String release) {
        runOnEachShard(shard -> shard.requireEncryption(release));
        datagrams.enableEncryption();
    }

    @Override
    public void onPeerRestarted(NodeId peer, long bootCounter) {
        runOnEachShard(shard -> shard.onPeerProcess(peer, bootCounter, null));
    }

    @Override
    public void onPeerConnected(Consumer<NodeId> listener) {
        onPeerConnected = listener;
    }

    @Override
    public void onOtherCluster(OtherClusterListener listener) {
        otherClusterListener = listener;
    }

    /** Reports a contact with another cluster. May be called on any shard's event loop. */
    void reportOtherCluster(Consumer<OtherClusterListener> report) {
        control().execute(() -> {
            if (otherClusterListener != null) {
                report.accept(otherClusterListener);
            }
        });
    }

    /** Handles an authenticated inbound connection. May be called on any shard's event loop. */
    void onAccepted(Hello.ProcessId peer, String sourceAddress) {
        runOnEachShard(shard -> shard.onPeerProcess(peer.node(), peer.bootCounter(), sourceAddress));
        control().execute(() -> onPeerConnected.accept(peer.node()));
    }

    @Override
    public void drain() {
        runOnEachShard(ShardTransport::drain);
    }

    private void runOnEachShard(Consumer<ShardTransport> action) {
        for (ShardTransport shard : transports) {
            shard.ports().executor().execute(() -> action.accept(shard));
        }
    }

    /** The inbound connections to allow per shard. Each shard of each peer opens one, and our shards divide them. */
    int connectionsPerShard(PeerDirectory directory) {
        return SPARE_CONNECTIONS + directory.size() * Shards.INDEX_GROUPS / shards.count();
    }

    NodePorts ports() {
        return ports;
    }

    SerialExecutor control() {
        return transports.get(Shards.CONTROL).ports().executor();
    }

    boolean isControl(ShardTransport shard) {
        return transports.indexOf(shard) == Shards.CONTROL;
    }

    ShardTransport shardOf(int partition) {
        return transports.get(shards.of(partition));
    }
}
