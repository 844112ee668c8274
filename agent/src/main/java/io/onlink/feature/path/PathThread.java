package io.onlink.feature.path;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Worker;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.Pings;
import io.onlink.feature.path.probe.ProbeIo;
import io.onlink.linux.SocketPoll;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.model.KernelException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** Runs {@link Paths} on the real sockets. Its thread sleeps until a packet arrives or a tick is due. Other threads use it under this object's lock. */
final class PathThread implements ProbeIo, AutoCloseable {
    private final PathSettings settings;
    private final Paths paths;
    private final SocketPoll poll = new SocketPoll();
    private final Map<Family, ProbeSocket> sockets = new EnumMap<>(Family.class);
    private final Thread thread = Worker.thread("onlink-paths", this::run);
    private volatile boolean closed;

    PathThread(PathSettings settings, PathIo io) throws KernelException {
        this.settings = settings;
        this.paths = new Paths(settings, this, io, new SecureRandom(), System.nanoTime());
    }

    /** Starts in the calling thread's network namespace. */
    synchronized void start(Keyring keys) {
        settings.probed()
                .forEach(subnet -> sockets.put(
                        subnet.family(), new ProbeSocket(settings.tunnel(), subnet.tunnelAddress(), keys, paths)));
        thread.start();
    }

    synchronized void keyring(Keyring keys) {
        sockets.values().forEach(socket -> socket.keyring(keys));
    }

    /** Gives an input to the paths, together with the time. A tick follows. */
    synchronized void tell(ObjLongConsumer<Paths> input) {
        input.accept(paths, System.nanoTime());
        poll.wake();
    }

    synchronized <T> T read(Function<Paths, T> question) {
        return question.apply(paths);
    }

    synchronized CompletableFuture<Boolean> askHost(Advertisement advert) {
        poll.wake();
        return paths.askHost(advert, System.nanoTime());
    }

    synchronized CompletableFuture<Pings.Result> ping(NodeName peer, Family family) {
        poll.wake();
        return paths.of(family).ping(peer, System.nanoTime());
    }

    /** See {@link Probes#takeSent}. */
    synchronized void takeSent(Map<Ipv4, Integer> sums) {
        paths.all().forEach(probes -> probes.takeSent(sums));
    }

    /** Whether the probes of all families can be sent and answered. */
    synchronized boolean isUp() {
        return openSockets().size() == settings.probed().size();
    }

    private synchronized List<TunnelSocket> openSockets() {
        List<TunnelSocket> open = new ArrayList<>(sockets.size());
        for (ProbeSocket socket : sockets.values()) {
            socket.open().ifPresent(open::add);
        }
        return open;
    }

    private void run() {
        try {
            while (!closed) {
                long idle = step();
                poll.await(openSockets(), idle);
            }
        } finally {
            synchronized (this) {
                sockets.values().forEach(ProbeSocket::close);
            }
        }
    }

    private synchronized long step() {
        sockets.values().forEach(ProbeSocket::receive);
        long idle = paths.tick(System.nanoTime());
        for (ProbeSocket socket : sockets.values()) {
            idle = Math.min(idle, socket.idle());
        }
        return idle;
    }

    @Override
    public void sendProbe(Ip to, int port, Packet packet, int ecn) {
        Objects.requireNonNull(sockets.get(to.family())).sendProbe(to, port, packet, ecn);
    }

    @Override
    public void sendTrial(String link, Ip from, Ip to, Packet packet) {
        Objects.requireNonNull(sockets.get(to.family())).sendTrial(link, from, to, packet);
    }

    @Override
    public void close() {
        closed = true;
        poll.wake();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!thread.isAlive()) {
            poll.close();
        }
    }
}
