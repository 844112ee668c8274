package io.onlink.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.crypto.EspKey;
import io.onlink.route.KernelException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** States and policies in memory, and what Linux does with a packet under them. */
final class FakeEspKernel implements EspKernel {
    final Map<EspState, EspState.Usage> states = new LinkedHashMap<>();
    final Map<EspPolicy.Selector, EspPolicy> policies = new LinkedHashMap<>();
    private final Map<EspState, String> keysEver = new HashMap<>();

    /** Asked before each change; true refuses it. */
    BooleanSupplier refuses = () -> false;

    /** The header is a selector without wildcards. State and key are null if the packet is not encrypted. */
    record Packet(EspPolicy.Selector header, EspState state, String key) {}

    /** Empty if the packet is dropped. */
    Optional<Packet> send(EspPolicy.Selector header) {
        EspPolicy policy = policy(true, header);
        if (policy == null) {
            return Optional.of(new Packet(header, null, null));
        }
        EspState state = policy.template();
        return policy.block() || !states.containsKey(state)
                ? Optional.empty()
                : Optional.of(new Packet(header, state, keysEver.get(state)));
    }

    /** Whether the packet is accepted. */
    boolean receive(Packet packet) {
        if (packet.state == null) {
            return policy(false, packet.header) == null;
        }
        boolean authentic =
                states.containsKey(packet.state) && keysEver.get(packet.state).equals(packet.key);
        if (authentic) {
            states.put(packet.state, new EspState.Usage(states.get(packet.state).bytes() + 100, 1));
        }
        return authentic;
    }

    private EspPolicy policy(boolean out, EspPolicy.Selector header) {
        for (EspPolicy policy : policies.values()) {
            EspPolicy.Selector wanted = policy.selector();
            if (wanted.out() == out
                    && matches(wanted.protocol(), header.protocol())
                    && matches(wanted.src().bits(), header.src().bits())
                    && matches(wanted.dst().bits(), header.dst().bits())
                    && matches(wanted.srcPort(), header.srcPort())
                    && matches(wanted.dstPort(), header.dstPort())
                    && matches(wanted.mark(), header.mark())) {
                return policy;
            }
        }
        return null;
    }

    private static boolean matches(int wanted, int actual) {
        return wanted == 0 || wanted == actual;
    }

    @Override
    public Map<EspState, EspState.Usage> states() {
        return new LinkedHashMap<>(states);
    }

    @Override
    public List<EspPolicy> policies() {
        return List.copyOf(policies.values());
    }

    @Override
    public void add(EspState state, EspKey key) throws KernelException {
        change();
        String text = HexFormat.of().formatHex(key.material());
        assertThat(keysEver.containsValue(text)).as("a key is installed twice").isFalse();
        keysEver.put(state, text);
        states.put(state, new EspState.Usage(0, 1));
    }

    @Override
    public void add(EspPolicy policy) throws KernelException {
        change();
        assertThat(policies.put(policy.selector(), policy)).isNull();
    }

    @Override
    public void replace(EspPolicy policy) throws KernelException {
        change();
        policies.put(policy.selector(), policy);
    }

    @Override
    public void delete(EspState state) throws KernelException {
        change();
        states.remove(state);
    }

    @Override
    public void delete(EspPolicy policy) throws KernelException {
        change();
        policies.remove(policy.selector());
    }

    private void change() throws KernelException {
        if (refuses.getAsBoolean()) {
            throw new KernelException("out of memory", "ENOMEM");
        }
    }
}
