package io.gramme.node.cluster.transport.wire;

import io.gramme.common.names.DnsCache;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names between a transport and its sockets, which accept only IP addresses. Peers keep their names but
 * may return at other addresses; {@link DnsCache} decides when a name is resolved again. Confined to one event loop.
 */
public final class HostNameResolver {
    /** How long to wait for the lookup of a name without cached addresses. */
    private static final int TIMEOUT_MILLIS = 2_000;

    private static final int MAX_WAITING = 256;
    /** The maximum number of addresses tried in one dial. The next dial starts with other ones. */
    private static final int MAX_ADDRESSES_PER_DIAL = 4;

    private final NameLookup lookup;
    private final Clock clock;
    private final Timers timers;
    private final DnsCache cache = new DnsCache();
    private final Map<String, List<Waiter>> waiting = new HashMap<>();

    private static final class Waiter {
        final Consumer<List<String>> onResolved;
        boolean completed;

        Waiter(Consumer<List<String>> onResolved) {
            this.onResolved = onResolved;
        }

        void complete(List<String> addresses) {
            if (!completed) {
                completed = true;
                onResolved.accept(addresses);
            }
        }
    }

    /** @param timers the event loop's timers */
    public HostNameResolver(NameLookup lookup, Clock clock, Timers timers) {
        this.lookup = lookup;
        this.clock = clock;
        this.timers = timers;
    }

    /** Wraps a network so that it accepts host names. */
    public Network network(Network sockets) {
        return new Network() {
            @Override
            public void dial(PeerAddress peer, boolean encrypted, OnDialed onDialed) {
                if (isAddress(peer.host())) {
                    sockets.dial(peer, encrypted, onDialed);
                } else {
                    BiConsumer<PeerAddress, OnDialed> connect =
                            (address, onDialResult) -> sockets.dial(address, encrypted, onDialResult);
                    resolve(peer.host(), addresses -> new Dial(connect, peer, addresses, onDialed).tryNextAddress());
                }
            }

            @Override
            public Network wideArea() {
                return network(sockets.wideArea());
            }

            @Override
            public boolean demoteAddress(PeerAddress peer) {
                return !isAddress(peer.host()) && demoteLastUsed(peer.host());
            }

            @Override
            public void suggestAddress(PeerAddress peer, String sourceAddress) {
                if (!isAddress(peer.host()) && isAddress(sourceAddress)) {
                    cache.suggest(peer.host(), sourceAddress, clock.monotonicMillis());
                }
            }
        };
    }

    /** Wraps datagrams so that they accept host names. Packets go to the address that was last reached. */
    public Datagrams datagrams(Datagrams sockets) {
        return new Datagrams() {
            @Override
            public void send(PeerAddress to, byte[] packet) {
                if (isAddress(to.host())) {
                    sockets.send(to, packet);
                } else {
                    resolve(to.host(), addresses -> {
                        if (!addresses.isEmpty()) {
                            sockets.send(new PeerAddress(addresses.get(0), to.port()), packet);
                        }
                    });
                }
            }

            @Override
            public void onDatagram(Receiver receiver) {
                sockets.onDatagram(receiver);
            }
        };
    }

    /** A host of only digits counts as a name, because it may be a container id. */
    private static boolean isAddress(String host) {
        return DnsCache.isIpLiteral(host) && (host.contains(".") || host.contains(":"));
    }

    /** Demotes the name's last used address, and returns whether another address is now tried first. */
    private boolean demoteLastUsed(String name) {
        List<String> cached = cache.addresses(name);
        if (!cached.isEmpty()) {
            cache.markSuspect(name, cached.get(0));
        }
        refresh(name);
        return cached.size() > 1;
    }

    /** Delivers cached addresses immediately; otherwise the lookup's result, or an empty list on timeout. */
    private void resolve(String name, Consumer<List<String>> onResolved) {
        refresh(name);
        List<String> cached = cache.addresses(name);
        if (!cached.isEmpty()) {
            onResolved.accept(cached);
            return;
        }
        Waiter waiter = new Waiter(onResolved);
        timers.schedule(tryJoin(name, waiter) ? TIMEOUT_MILLIS : 0, () -> waiter.complete(List.of()));
    }

    /** Joins the lookup in progress, if there is one and its waiting list is not full. */
    private boolean tryJoin(String name, Waiter waiter) {
        if (!cache.isLookupPending(name)) {
            return false;
        }
        List<Waiter> waiters = waiting.computeIfAbsent(name, key -> new ArrayList<>());
        return waiters.size() < MAX_WAITING && waiters.add(waiter);
    }

    private void refresh(String name) {
        if (cache.beginLookup(name, clock.monotonicMillis())) {
            lookup.lookUp(name, found -> {
                cache.onResolved(name, found);
                List<Waiter> waiters = waiting.remove(name);
                if (waiters != null) {
                    waiters.forEach(waiter -> waiter.complete(cache.addresses(name)));
                }
            });
        }
    }

    /** Tries the addresses of one peer in turn. */
    private final class Dial {
        private final BiConsumer<PeerAddress, Network.OnDialed> connect;
        private final PeerAddress peer;
        private final List<String> addresses;
        private final Network.OnDialed onDialed;
        private int attempts;

        Dial(
                BiConsumer<PeerAddress, Network.OnDialed> connect,
                PeerAddress peer,
                List<String> addresses,
                Network.OnDialed onDialed) {
            this.connect = connect;
            this.peer = peer;
            this.addresses = addresses;
            this.onDialed = onDialed;
        }

        void tryNextAddress() {
            if (attempts == Math.min(MAX_ADDRESSES_PER_DIAL, addresses.size())) {
                onDialed.onDialed(null);
                return;
            }
            String address = addresses.get(attempts++);
            connect.accept(new PeerAddress(address, peer.port()), pipe -> onDialResult(address, pipe));
        }

        private void onDialResult(String address, @Nullable Pipe pipe) {
            if (pipe == null) {
                cache.markSuspect(peer.host(), address);
                refresh(peer.host());
                tryNextAddress();
            } else {
                cache.markReachable(peer.host(), address);
                onDialed.onDialed(pipe);
            }
        }
    }
}
