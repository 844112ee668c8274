package io.onlink.feature.encryption.xfrm;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspKernel;
import io.onlink.feature.encryption.ipsec.EspKey;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real {@link EspKernel}, in the network namespace of the thread that opens it. Not thread-safe. */
public final class Xfrm implements EspKernel, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Xfrm.class);
    private static final Path STATISTICS = Path.of("/proc/net/xfrm_stat");
    private static final String UNENCRYPTED = "XfrmInTmplMismatch";

    /** From this many peers on, the kernel hashes policies by the remote address. */
    static final int MANY_PEERS = 200;

    /** {@code struct xfrmu_spdhthresh}: the local and the remote prefix length from which a policy is hashed. */
    private static final byte[] BY_BOTH = {32, 32};

    private static final byte[] BY_REMOTE = {0, 32};

    /** The {@code nlmsg_pid} in notifications of the changes made here. */
    final int sender;

    private final NetlinkConnection connection;

    private PolicyListener listener = () -> {};

    /** This listener is called after each new or changed policy, before the change is reported as done. */
    public interface PolicyListener {
        void policyWritten() throws KernelException;
    }

    private Xfrm(NetlinkConnection connection) {
        this.connection = connection;
        // Other programs write 0 or their process id.
        this.sender = ~connection.port() | Integer.MIN_VALUE;
        connection.request().sender(sender);
    }

    public void onPolicy(PolicyListener next) {
        listener = next;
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
                                            + "); run 'modprobe -a xfrm_user esp4 gcm seqiv',"
                                            + " or set encrypt to off on all hosts."
                                            + " If a file in /etc/modprobe.d blocks esp4 because of a security hole, update the kernel before you remove it",
                                    e.errno()));
        }
    }

    /** Whether the kernel has IPsec policies. It can have them without ESP. */
    public static boolean hasPolicies() {
        try (Xfrm xfrm = open()) {
            var unused = xfrm.policies();
            return true;
        } catch (KernelException e) {
            return false;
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
            xfrm.changeHashing(BY_REMOTE, BY_BOTH);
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
    public Optional<EspState.Usage> usage(EspState state) throws KernelException {
        StateMessage.name(connection.request(), XfrmUapi.XFRM_MSG_GETSA, state);
        return connection.ask(StateMessage::decode).orThrow("read an IPsec state", Errno.ESRCH).stream()
                .filter(found -> found.getKey().equals(state))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /**
     * Several policies of each peer match any local address. By default the kernel does not hash such policies, and
     * before Linux 6.12 it walks all of them to add one (xfrm_policy_insert_inexact_list in net/xfrm/xfrm_policy.c).
     * The thresholds change no match.
     */
    @Override
    public void expect(int peers) {
        if (peers >= MANY_PEERS) {
            changeHashing(BY_BOTH, BY_REMOTE);
        }
    }

    /** Like {@code ip xfrm policy set hthresh4}. Other thresholds than {@code from} are those of another program, and stay. */
    private void changeHashing(byte[] from, byte[] to) {
        try {
            setThresholds(from, to);
        } catch (KernelException e) {
            LOG.debug("{}", e.text()); // only speed depends on it
        }
    }

    private void setThresholds(byte[] from, byte[] to) throws KernelException {
        connection.request().start(XfrmUapi.XFRM_MSG_GETSPDINFO, 0).u32(0);
        List<byte[]> present = connection
                .ask(message -> {
                    AttributeReader attributes = message.attributes(Integer.BYTES);
                    return attributes.find(XfrmUapi.XFRMA_SPD_IPV4_HTHRESH) ? attributes.bytes() : null;
                })
                .orThrow("read how IPsec policies are hashed");
        if (present.stream().anyMatch(thresholds -> Arrays.equals(thresholds, from))) {
            connection
                    .request()
                    .start(XfrmUapi.XFRM_MSG_NEWSPDINFO, 0)
                    .u32(0)
                    .bytes(XfrmUapi.XFRMA_SPD_IPV4_HTHRESH, to);
            execute("change how IPsec policies are hashed", 0);
        }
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
        listener.policyWritten();
    }

    @Override
    public void replace(EspPolicy policy) throws KernelException {
        PolicyMessage.write(connection.request(), XfrmUapi.XFRM_MSG_UPDPOLICY, policy);
        execute("replace an IPsec policy", 0);
        listener.policyWritten();
    }

    @Override
    public void delete(EspState state) throws KernelException {
        StateMessage.name(connection.request(), XfrmUapi.XFRM_MSG_DELSA, state);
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
