package io.gramme.node.transport.wire;

import io.gramme.node.runtime.Clock;
import io.gramme.node.runtime.Timers;
import io.gramme.node.transport.Datagrams;
import io.gramme.node.transport.PeerAddress;
import io.gramme.ring.names.NameBook;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Host names between one loop's transport and its sockets, which take IP addresses alone. Peers are known by name for as
 * long as they live, and come back at other addresses: see {@link NameBook} for when a name is looked up again.
 */
public final class HostNames {
    /** Whoever waits for a name that nothing is known of gives up after this. */
    private static final int PATIENCE_MILLIS = 2_000;

    private static final int MOST_WAITING = 256;
    /** Of a name's addresses, in one dial; the next dial begins with others. */
    private static final int MOST_TRIED = 4;

    private final NameLookup lookup;
    private final Clock clock;
    private final Timers timers;
    private final NameBook book = new NameBook();
    private final Map<String, List<Waiter>> waiting = new HashMap<>();

    private static final class Waiter {
        final Consumer<List<String>> onKnown;
        boolean told;

        Waiter(Consumer<List<String>> onKnown) {
            this.onKnown = onKnown;
        }

        void tell(List<String> addresses) {
            if (!told) {
                told = true;
                onKnown.accept(addresses);
            }
        }
    }

    /** @param timers the loop's own */
    public HostNames(NameLookup lookup, Clock clock, Timers timers) {
        this.lookup = lookup;
        this.clock = clock;
        this.timers = timers;
    }

    /** The same network for peers that are known by name. */
    public Network network(Network sockets) {
        return new Network() {
            @Override
            public void dial(PeerAddress peer, boolean encrypted, OnDialed onDialed) {
                if (isAddress(peer.host())) {
                    sockets.dial(peer, encrypted, onDialed);
                } else {
                    BiConsumer<PeerAddress, OnDialed> connect =
                            (address, onAnswer) -> sockets.dial(address, encrypted, onAnswer);
                    resolve(peer.host(), addresses -> new Dial(connect, peer, addresses, onDialed).next());
                }
            }

            @Override
            public boolean doubt(PeerAddress peer) {
                return !isAddress(peer.host()) && doubted(peer.host());
            }
        };
    }

    /** The same datagrams for peers that are known by name; they go to the address that was reached last. */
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

    /** Digits alone are a name, as the id of a container may be. */
    private static boolean isAddress(String host) {
        return NameBook.isAddress(host) && (host.contains(".") || host.contains(":"));
    }

    /** Who answered last under the name is in doubt. Whether another address is tried first from now on. */
    private boolean doubted(String name) {
        List<String> known = book.addresses(name);
        if (!known.isEmpty()) {
            book.doubt(name, known.get(0));
        }
        refresh(name);
        return known.size() > 1;
    }

    /** Hands over what is known, at once; else what a lookup finds, or nothing when that takes too long. */
    private void resolve(String name, Consumer<List<String>> onKnown) {
        refresh(name);
        List<String> known = book.addresses(name);
        if (!known.isEmpty()) {
            onKnown.accept(known);
            return;
        }
        Waiter waiter = new Waiter(onKnown);
        timers.schedule(joins(name, waiter) ? PATIENCE_MILLIS : 0, () -> waiter.tell(List.of()));
    }

    /** Waits for the lookup under way, if there is one and not everybody waits already. */
    private boolean joins(String name, Waiter waiter) {
        if (!book.isLookedUp(name)) {
            return false;
        }
        List<Waiter> line = waiting.computeIfAbsent(name, first -> new ArrayList<>());
        return line.size() < MOST_WAITING && line.add(waiter);
    }

    private void refresh(String name) {
        if (book.beginLookup(name, clock.monotonicMillis())) {
            lookup.lookUp(name, found -> {
                book.found(name, found);
                List<Waiter> line = waiting.remove(name);
                if (line != null) {
                    line.forEach(waiter -> waiter.tell(book.addresses(name)));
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
        private int tried;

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

        void next() {
            if (tried == Math.min(MOST_TRIED, addresses.size())) {
                onDialed.onDialed(null);
                return;
            }
            String address = addresses.get(tried++);
            connect.accept(new PeerAddress(address, peer.port()), pipe -> onAnswer(address, pipe));
        }

        private void onAnswer(String address, @Nullable Pipe pipe) {
            if (pipe == null) {
                book.doubt(peer.host(), address);
                refresh(peer.host());
                next();
            } else {
                book.reached(peer.host(), address);
                onDialed.onDialed(pipe);
            }
        }
    }
}
