package io.onlink.feature.path;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.ProbeMac;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.thread.Deadline;
import io.onlink.base.thread.InputFaults;
import io.onlink.feature.path.probe.HostQuestions;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.ProbeIo;
import io.onlink.feature.path.probe.Prober;
import io.onlink.feature.path.probe.Probes;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The socket for the probes and trials of one family. It adds and checks their MACs, and opens again after a failure. Not thread-safe. */
final class ProbeSocket implements ProbeIo, TunnelSocket.Listener, AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final String tunnel;
    private final Ip address;
    private final Paths paths;
    private final Deadline nextOpen = new Deadline();

    private ProbeMac probeMac;
    private ProbeMac trialMac;
    private @Nullable TunnelSocket socket;
    private String boundTo = "";
    private @Nullable KernelException failure;

    ProbeSocket(String tunnel, Ip address, Keyring keys, Paths paths) {
        // IPv6 never goes through the tunnel's own link.
        this.tunnel = address.family() == Family.IPV4 ? tunnel : "";
        this.address = address;
        this.paths = paths;
        keyring(keys);
        nextOpen.within(Duration.ZERO, System.nanoTime());
    }

    void keyring(Keyring keys) {
        probeMac = new ProbeMac(keys, "probe");
        trialMac = new ProbeMac(keys, "trial");
    }

    /** Empty while it is closed. */
    Optional<TunnelSocket> open() {
        return Optional.ofNullable(socket);
    }

    /** Passes on all that has arrived. Then opens the socket if that is due, or closes it if it has failed. */
    void receive() {
        try {
            if (failure != null) {
                throw failure;
            }
            if (socket != null) {
                read(socket);
            }
            String link = paths.needsAllLinks() ? "" : tunnel;
            if (socket == null ? nextOpen.take(System.nanoTime()) : !link.equals(boundTo)) {
                close();
                socket = TunnelSocket.open(new TunnelSocket.Place(link, address, Probes.PORT), Prober.MAX_SIZE);
                boundTo = link;
                paths.of(address.family()).trouble("");
            }
        } catch (KernelException e) {
            close();
            nextOpen.within(RETRY, System.nanoTime());
            paths.socketFailed(address.family(), e.text(), System.nanoTime());
        }
    }

    /** Nanoseconds until {@link #receive} is due without a packet. */
    long idle() {
        return failure != null ? 0 : nextOpen.until(System.nanoTime());
    }

    private void read(TunnelSocket open) throws KernelException {
        try {
            open.receive(this);
        } catch (RuntimeException | Error fault) {
            InputFaults.PROBE.dropped("a packet to " + address, fault);
        }
    }

    @Override
    public void datagram(Ip from, byte[] head, int length) {
        Packet.Addresses addresses = new Packet.Addresses(from, address);
        Optional<Packet> probe = Packet.decode(probeMac, head, length, addresses);
        if (probe.isPresent()) {
            paths.probeReceived(from, probe.get(), System.nanoTime());
        } else {
            Packet.decode(trialMac, head, length, addresses)
                    .ifPresent(trial -> paths.of(address.family()).trialReceived(from, trial, System.nanoTime()));
        }
    }

    @Override
    public void refused(Ip to, int port) {
        paths.of(address.family()).refused(to, port, System.nanoTime());
    }

    /** That is a sign of life. At the port of the probes it says nothing about the peer's agent, so it does not count there. */
    @Override
    public void rejected(Ip to, int port) {
        if (port == HostQuestions.UNUSED_PORT) {
            refused(to, port);
        }
    }

    @Override
    public void tooBig(Ip to, int bytes) {
        paths.of(address.family()).prober().tooBig(to, bytes, System.nanoTime());
    }

    @Override
    public void sendProbe(Ip to, int port, Packet packet, int ecn) {
        TunnelSocket open = Objects.requireNonNull(socket);
        try {
            open.ecn(ecn);
            open.send(to, port, packet.encode(probeMac, new Packet.Addresses(address, to)), packet.length(to.family()));
        } catch (KernelException e) {
            failure = e;
        }
    }

    @Override
    public void sendTrial(String link, Ip from, Ip to, Packet packet) {
        Objects.requireNonNull(socket)
                .sendThrough(
                        link.isEmpty() ? tunnel : link,
                        from,
                        to,
                        Probes.PORT,
                        packet.encode(trialMac, new Packet.Addresses(from, to)));
    }

    @Override
    public void close() {
        open().ifPresent(TunnelSocket::close);
        socket = null;
        failure = null;
    }
}
