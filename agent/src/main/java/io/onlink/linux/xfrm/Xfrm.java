package io.onlink.linux.xfrm;

import io.onlink.crypto.EspKey;
import io.onlink.inet.Ipv4;
import io.onlink.ipsec.EspKernel;
import io.onlink.ipsec.EspPolicy;
import io.onlink.ipsec.EspState;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import io.onlink.route.KernelException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The real {@link EspKernel}, in the network namespace of the thread that opens it. Not thread-safe. */
public final class Xfrm implements EspKernel, AutoCloseable {
    private static final Path STATISTICS = Path.of("/proc/net/xfrm_stat");
    private static final String UNENCRYPTED = "XfrmInTmplMismatch";

    private final NetlinkConnection connection;

    private Xfrm(NetlinkConnection connection) {
        this.connection = connection;
    }

    /** Fails if the kernel has no xfrm_user. */
    public static Xfrm open() throws KernelException {
        return new Xfrm(new NetlinkConnection(() -> NetlinkConnection.connect(XfrmUapi.NETLINK_XFRM)));
    }

    /** Why this kernel cannot encrypt, and what to do; empty if it can. Adds and deletes a state that no packet uses. */
    public static Optional<KernelException> problem() {
        EspKey key = EspKey.random(new SecureRandom());
        EspState trial = new EspState(Ipv4.ANY, Ipv4.parse("127.0.0.1"), key.spi(), false);
        try (Xfrm xfrm = open()) {
            xfrm.add(trial, key);
            xfrm.delete(trial);
            return Optional.empty();
        } catch (KernelException e) {
            return Optional.of(
                    e.errno().equals(Errno.name(Errno.EPERM))
                            ? e
                            : new KernelException(
                                    "this kernel has no ESP with AES-GCM (" + e.errno()
                                            + "); run 'modprobe -a xfrm_user esp4 gcm seqiv', or set encrypt to off."
                                            + " If a file in /etc/modprobe.d blocks esp4 because of a security hole, update the kernel before you remove it",
                                    e.errno()));
        }
    }

    /** Whether an agent has left states or policies. False if the kernel cannot tell. */
    public static boolean isInstalled() {
        try (Xfrm xfrm = open()) {
            return !xfrm.policies().isEmpty() || !xfrm.states().isEmpty();
        } catch (KernelException e) {
            return false;
        }
    }

    /**
     * Deletes all our states and policies, and gives the tunnel its segmentation offload back. Remove the routes first:
     * their traffic would continue unencrypted.
     *
     * @return whether there were any
     */
    public static boolean removeAll(String tunnel) throws KernelException {
        if (!isInstalled()) {
            return false;
        }
        try (Xfrm xfrm = open();
                Segmentation segmentation = Segmentation.open()) {
            for (EspPolicy policy : xfrm.policies()) {
                xfrm.delete(policy);
            }
            for (EspState state : xfrm.states().keySet()) {
                xfrm.delete(state);
            }
            segmentation.offload(List.of(tunnel), true);
        }
        return true;
    }

    /**
     * Packets that this host has dropped because a policy, ours or not, demands encryption. 0 on a kernel without
     * CONFIG_XFRM_STATISTICS. Any thread.
     */
    public static long droppedUnencrypted() {
        try {
            return Files.readAllLines(STATISTICS).stream()
                    .filter(line -> line.startsWith(UNENCRYPTED))
                    .mapToLong(line ->
                            Long.parseLong(line.substring(UNENCRYPTED.length()).strip()))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public Map<EspState, EspState.Usage> states() throws KernelException {
        Map<EspState, EspState.Usage> states = new HashMap<>();
        dump(XfrmUapi.XFRM_MSG_GETSA, XfrmUapi.XFRM_MSG_NEWSA, StateMessage::decode)
                .forEach(state -> states.put(state.getKey(), state.getValue()));
        return states;
    }

    @Override
    public List<EspPolicy> policies() throws KernelException {
        return dump(XfrmUapi.XFRM_MSG_GETPOLICY, XfrmUapi.XFRM_MSG_NEWPOLICY, PolicyMessage::decode);
    }

    private <T> List<T> dump(int request, int reply, NetlinkConnection.Decoder<T> decoder) throws KernelException {
        connection.request().start(request, Uapi.NLM_F_DUMP);
        return connection.dump(reply, decoder).orThrow("read the IPsec tables");
    }

    @Override
    public void add(EspState state, EspKey key) throws KernelException {
        StateMessage.add(connection.request(), state, key);
        execute("add an IPsec state", 0);
    }

    @Override
    public void add(EspPolicy policy) throws KernelException {
        PolicyMessage.write(connection.request(), XfrmUapi.XFRM_MSG_NEWPOLICY, policy);
        execute("add an IPsec policy", 0);
    }

    @Override
    public void replace(EspPolicy policy) throws KernelException {
        PolicyMessage.write(connection.request(), XfrmUapi.XFRM_MSG_UPDPOLICY, policy);
        execute("replace an IPsec policy", 0);
    }

    @Override
    public void delete(EspState state) throws KernelException {
        StateMessage.delete(connection.request(), state);
        execute("delete an IPsec state", Errno.ESRCH);
    }

    @Override
    public void delete(EspPolicy policy) throws KernelException {
        PolicyMessage.delete(connection.request(), policy);
        execute("delete an IPsec policy", Errno.ENOENT);
    }

    /** Sends the written request. Throws for any errno except the expected one. */
    private void execute(String what, int expected) throws KernelException {
        NetlinkError error = connection.execute(answer -> null).get(0);
        if (error != null && error.errno() != expected) {
            throw error.toException(what);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
