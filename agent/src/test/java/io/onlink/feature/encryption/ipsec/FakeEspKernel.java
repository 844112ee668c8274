package io.onlink.feature.encryption.ipsec;

import io.onlink.linux.model.KernelException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** States and policies in memory, and what Linux does with a packet under them. */
public final class FakeEspKernel implements EspKernel {
    final Map<EspState, EspState.Usage> states = new LinkedHashMap<>();
    final Map<EspPolicy.Selector, EspPolicy> policies = new LinkedHashMap<>();
    private final Map<EspState, String> keysEver = new HashMap<>();

    /** Asked before each change; true refuses it. */
    public BooleanSupplier refuses = () -> false;

    /** How often all policies were read. */
    int dumps;

    /** Runs after each change. */
    public Runnable changed = () -> {};

    /** The header is a selector without wildcards. State and key are null if the packet is not encrypted. */
    public record Packet(EspPolicy.Selector header, EspState state, String key) {}

    /** Empty if the packet is dropped. */
    public Optional<Packet> send(EspPolicy.Selector header) {
        EspPolicy policy = policy(true, header);
        if (policy == null) {
            return Optional.of(new Packet(header, null, null));
        }
        EspState state = policy.template();
        return policy.block() || !states.containsKey(state) || !state.src().equals(header.src())
                ? Optional.empty()
                : Optional.of(new Packet(header, state, keysEver.get(state)));
    }

    /** Whether the packet would be accepted. */
    public boolean accepts(Packet packet) {
        return packet.state == null
                ? policy(false, packet.header) == null
                : states.containsKey(packet.state) && keysEver.get(packet.state).equals(packet.key);
    }

    /** The same, and its state counts it. */
    public boolean receive(Packet packet) {
        boolean accepted = accepts(packet);
        if (accepted && packet.state != null) {
            states.put(packet.state, new EspState.Usage(states.get(packet.state).bytes() + 100, 1));
        }
        return accepted;
    }

    /** The key of an installed state, in hexadecimal. */
    public Optional<String> key(EspState state) {
        return states.containsKey(state) ? Optional.of(keysEver.get(state)) : Optional.empty();
    }

    /** Deletes all states and policies. */
    public void flush() {
        states.clear();
        policies.clear();
        changed.run();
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
    public Optional<EspState.Usage> usage(EspState state) {
        return Optional.ofNullable(states.get(state));
    }

    @Override
    public List<EspPolicy> policies() {
        dumps++;
        return List.copyOf(policies.values());
    }

    @Override
    public void add(EspState state, EspKey key) throws KernelException {
        change();
        String text = HexFormat.of().formatHex(key.material());
        if (keysEver.containsValue(text)) {
            throw new AssertionError("a key is installed twice");
        }
        keysEver.put(state, text);
        states.put(state, new EspState.Usage(0, 1));
        changed.run();
    }

    @Override
    public void add(EspPolicy policy) throws KernelException {
        change();
        if (policies.put(policy.selector(), policy) != null) {
            throw new AssertionError("a policy is added twice: " + policy);
        }
        changed.run();
    }

    @Override
    public void replace(EspPolicy policy) throws KernelException {
        change();
        policies.put(policy.selector(), policy);
        changed.run();
    }

    @Override
    public void delete(EspState state) throws KernelException {
        change();
        states.remove(state);
        changed.run();
    }

    @Override
    public void delete(EspPolicy policy) throws KernelException {
        change();
        policies.remove(policy.selector());
        changed.run();
    }

    private void change() throws KernelException {
        if (refuses.getAsBoolean()) {
            throw new KernelException("out of memory", "ENOMEM");
        }
    }
}
