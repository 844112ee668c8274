package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Name;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Table;
import io.onlink.feature.hostcheck.firewall.FirewallSet.Hit;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Device;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Evaluates the expressions of one rule for one packet. An expression that is not understood may match or not.
 *
 * <p>{@link #hits} are the verdicts of the rule. The packet gets one of them if {@link #match} is not NO.
 */
final class FirewallCondition {
    private static final int REGISTER_BYTES = 4;

    /** Length of the registers {@code NFT_REG_1} to {@code NFT_REG_4}. */
    private static final int WIDE_REGISTER_BYTES = 16;

    private static final int REGISTERS_BYTES = 5 * WIDE_REGISTER_BYTES;

    /** kube-proxy sets the bit 0x4000 for connections to services only. Other bits of the mark may have any value. */
    static final PartialBytes MARK =
            PartialBytes.unknown(Integer.BYTES).bitwise(PartialBytes.inHostOrder(~0x4000), new byte[Integer.BYTES]);

    /** Expressions that let every packet continue with the rule. */
    private static final Set<String> STATEMENTS = Set.of("counter", "log", "last", "notrack", "objref");

    private static final Set<String> ENDINGS = Set.of("immediate", "reject", "target");

    /** Targets of iptables that let the packet continue with the next rule. */
    private static final Set<String> PASSING_TARGETS = Set.of(
            "LOG",
            "NFLOG",
            "MARK",
            "CONNMARK",
            "TCPMSS",
            "CT",
            "TRACE",
            "AUDIT",
            "CLASSIFY",
            "CHECKSUM",
            "SET",
            "DSCP");

    private static final Set<String> DROPPING_TARGETS = Set.of("REJECT", "MASQUERADE", "SNAT");

    private final FirewallRules rules;
    private final Table table;
    private final MeshPacket packet;
    private final Set<Ip> destinations;
    private PartialBytes registers = PartialBytes.unknown(REGISTERS_BYTES);

    /** Register with the complete destination address, or -1. */
    private int destinationAt = -1;

    private boolean unconditional = true;
    private Match match = Match.YES;
    private final List<Hit> hits = new ArrayList<>();

    /**
     * Evaluates a rule.
     *
     * @param destinations gets the addresses with which the rule compares a destination that is not completely known
     */
    FirewallCondition(
            FirewallRules rules, Table table, MeshPacket packet, AttributeReader expressions, Set<Ip> destinations)
            throws NetlinkException {
        this.rules = rules;
        this.table = table;
        this.packet = packet;
        this.destinations = destinations;
        while (match != Match.NO && expressions.next()) {
            FirewallExpression expression = FirewallExpression.decode(expressions.nest());
            unconditional &= STATEMENTS.contains(expression.name) || ENDINGS.contains(expression.name);
            match = match.and(evaluate(expression));
        }
    }

    Match match() {
        return match;
    }

    /** Returns whether the rule treats all packets alike. */
    boolean isUnconditional() {
        return unconditional;
    }

    List<Hit> hits() {
        return hits;
    }

    private Match evaluate(FirewallExpression e) throws NetlinkException {
        if (STATEMENTS.contains(e.name)) {
            return Match.YES;
        }
        return switch (e.name) {
            case "meta" -> load(e, NftUapi.NFTA_META_DREG, meta(e.number(NftUapi.NFTA_META_KEY)));
            case "ct" -> load(e, NftUapi.NFTA_CT_DREG, tracking(e.number(NftUapi.NFTA_CT_KEY)));
            case "payload" -> load(e, NftUapi.NFTA_PAYLOAD_DREG, payload(e));
            case "bitwise" -> load(e, NftUapi.NFTA_BITWISE_DREG, bitwise(e));
            case "cmp" -> compare(e);
            case "range" -> {
                byte[] from = e.value(NftUapi.NFTA_RANGE_FROM_DATA);
                Match inside = register(e, NftUapi.NFTA_RANGE_SREG, from.length)
                        .between(from, e.value(NftUapi.NFTA_RANGE_TO_DATA));
                yield e.number(NftUapi.NFTA_RANGE_OP) == 0 ? inside : inside.not();
            }
            case "lookup" -> lookup(e);
            case "immediate" -> {
                FirewallVerdict verdict = e.verdict(NftUapi.NFTA_IMMEDIATE_DATA);
                if (verdict != null) {
                    hits.add(new Hit(Match.YES, verdict));
                    yield Match.YES;
                }
                yield load(e, NftUapi.NFTA_IMMEDIATE_DREG, PartialBytes.of(e.value(NftUapi.NFTA_IMMEDIATE_DATA)));
            }
            // Address translation is in chains of its own. There, a replaced source counts like a drop.
            case "reject", "masq", "nat" -> verdict(Match.YES, NftUapi.NF_DROP);
            case "target" -> {
                String target = e.text(NftUapi.NFTA_TARGET_NAME);
                yield PASSING_TARGETS.contains(target)
                        ? Match.YES
                        : DROPPING_TARGETS.contains(target) ? verdict(Match.YES, NftUapi.NF_DROP) : unknownVerdict();
            }
            case "match" -> IptablesMatch.of(e, packet);
            case "queue", "synproxy", "tproxy", "fwd", "dup" -> unknownVerdict();
            default -> { // It may load any register, as fib does.
                registers = PartialBytes.unknown(REGISTERS_BYTES);
                destinationAt = -1;
                yield Match.MAYBE;
            }
        };
    }

    private Match verdict(Match how, int code) {
        hits.add(new Hit(how, new FirewallVerdict(code, "")));
        return Match.YES;
    }

    /** Another program or module decides whether the packet is accepted. */
    private Match unknownVerdict() {
        return verdict(Match.MAYBE, NftUapi.NF_ACCEPT);
    }

    private static int offset(int register) {
        return register <= NftUapi.NFT_REG_4
                ? (register - 1) * WIDE_REGISTER_BYTES
                : (register - NftUapi.NFT_REG32_00) * REGISTER_BYTES;
    }

    private PartialBytes register(FirewallExpression e, int attribute, int length) {
        return registers.slice(offset(e.number(attribute)), length);
    }

    /** Writes a register. Does nothing if the expression sets a property of the packet instead. */
    private Match load(FirewallExpression e, int attribute, PartialBytes value) {
        if (e.has(attribute)) {
            int to = offset(e.number(attribute));
            registers = registers.with(to, value);
            if (to == destinationAt) {
                destinationAt = -1;
            }
            if (e.name.equals("payload") && isDestination(e)) {
                destinationAt = to;
            }
        }
        return Match.YES;
    }

    private boolean isDestination(FirewallExpression e) {
        return e.number(NftUapi.NFTA_PAYLOAD_BASE) == NftUapi.NFT_PAYLOAD_NETWORK_HEADER
                && e.number(NftUapi.NFTA_PAYLOAD_OFFSET) == packet.destinationOffset()
                && e.number(NftUapi.NFTA_PAYLOAD_LEN) == packet.addressBytes();
    }

    private PartialBytes meta(int key) {
        return switch (key) {
            case NftUapi.NFT_META_IIFNAME -> name(packet.input());
            case NftUapi.NFT_META_OIFNAME -> name(packet.output());
            case NftUapi.NFT_META_IIF -> index(packet.input());
            case NftUapi.NFT_META_OIF -> index(packet.output());
            case NftUapi.NFT_META_MARK -> MARK;
            case NftUapi.NFT_META_L4PROTO -> PartialBytes.of((byte) packet.protocol());
            case NftUapi.NFT_META_NFPROTO -> PartialBytes.of((byte) FirewallRules.protocol(packet.family()));
            default -> PartialBytes.unknown(WIDE_REGISTER_BYTES);
        };
    }

    private static PartialBytes name(Device device) {
        return device.equals(Device.UNKNOWN)
                ? PartialBytes.unknown(Uapi.IFNAMSIZ)
                : PartialBytes.text(device.name(), Uapi.IFNAMSIZ);
    }

    private static PartialBytes index(Device device) {
        return device.index() == 0
                ? PartialBytes.unknown(Integer.BYTES)
                : PartialBytes.number(Math.max(0, device.index()));
    }

    private PartialBytes tracking(int key) {
        return switch (key) {
            case NftUapi.NFT_CT_STATE -> PartialBytes.number(packet.state().bit);
            // Neither NAT nor a helper applies to packets of the mesh.
            case NftUapi.NFT_CT_STATUS -> PartialBytes.number(0);
            default -> PartialBytes.unknown(WIDE_REGISTER_BYTES);
        };
    }

    private PartialBytes payload(FirewallExpression e) {
        int offset = e.number(NftUapi.NFTA_PAYLOAD_OFFSET);
        int length = e.number(NftUapi.NFTA_PAYLOAD_LEN);
        return switch (e.number(NftUapi.NFTA_PAYLOAD_BASE)) {
            case NftUapi.NFT_PAYLOAD_NETWORK_HEADER -> packet.header().slice(offset, length);
            case NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER -> packet.transport().slice(offset, length);
            default -> PartialBytes.unknown(WIDE_REGISTER_BYTES);
        };
    }

    private PartialBytes bitwise(FirewallExpression e) throws NetlinkException {
        int length = e.number(NftUapi.NFTA_BITWISE_LEN);
        if (e.number(NftUapi.NFTA_BITWISE_OP) != 0 || !e.has(NftUapi.NFTA_BITWISE_MASK)) {
            return PartialBytes.unknown(length);
        }
        return register(e, NftUapi.NFTA_BITWISE_SREG, length)
                .bitwise(e.value(NftUapi.NFTA_BITWISE_MASK), e.value(NftUapi.NFTA_BITWISE_XOR));
    }

    private Match compare(FirewallExpression e) throws NetlinkException {
        byte[] value = e.value(NftUapi.NFTA_CMP_DATA);
        PartialBytes is = register(e, NftUapi.NFTA_CMP_SREG, value.length);
        byte[] highest = new byte[value.length];
        Arrays.fill(highest, (byte) 0xff);
        int operator = e.number(NftUapi.NFTA_CMP_OP);
        if (operator == 0
                && value.length == packet.addressBytes()
                && offset(e.number(NftUapi.NFTA_CMP_SREG)) == destinationAt
                && is.equal(value) == Match.MAYBE) {
            destinations.add(Ip.of(value));
        }
        return switch (operator) {
            case 0 -> is.equal(value);
            case 1 -> is.equal(value).not();
            case 2 -> is.between(value, highest).not();
            case 3 -> is.between(new byte[value.length], value);
            case 4 -> is.between(new byte[value.length], value).not();
            case 5 -> is.between(value, highest);
            default -> Match.MAYBE;
        };
    }

    private Match lookup(FirewallExpression e) {
        FirewallSet set = rules.set(new Name(table, e.text(NftUapi.NFTA_LOOKUP_SET)));
        if (set == null) {
            return e.has(NftUapi.NFTA_LOOKUP_DREG) ? unknownVerdict() : Match.MAYBE;
        }
        List<Hit> found = set.find(registers.slice(offset(e.number(NftUapi.NFTA_LOOKUP_SREG)), REGISTERS_BYTES));
        Match any = found.isEmpty() ? Match.NO : Match.MAYBE;
        for (Hit hit : found) {
            any = hit.match() == Match.YES ? Match.YES : any;
        }
        if (e.has(NftUapi.NFTA_LOOKUP_DREG)) {
            if (e.number(NftUapi.NFTA_LOOKUP_DREG) == NftUapi.NFT_REG_VERDICT) {
                hits.addAll(found);
            } else {
                load(e, NftUapi.NFTA_LOOKUP_DREG, PartialBytes.unknown(WIDE_REGISTER_BYTES));
            }
        }
        return (e.number(NftUapi.NFTA_LOOKUP_FLAGS) & NftUapi.NFT_LOOKUP_F_INV) == 0 ? any : any.not();
    }
}
