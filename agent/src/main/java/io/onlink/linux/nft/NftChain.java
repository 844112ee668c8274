package io.onlink.linux.nft;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;

/**
 * A base chain with the policy accept.
 *
 * @param type filter or nat
 * @param hook {@code NF_INET_*}
 * @param priority order among the chains of the hook, lowest first
 */
public record NftChain(String name, String type, int hook, int priority) {
    public NftChain(String name, int hook, int priority) {
        this(name, "filter", hook, priority);
    }

    public void write(MessageWriter message) {
        message.text(NftUapi.NFTA_CHAIN_NAME, name)
                .nest(
                        NftUapi.NFTA_CHAIN_HOOK,
                        at -> at.be32(NftUapi.NFTA_HOOK_HOOKNUM, hook).be32(NftUapi.NFTA_HOOK_PRIORITY, priority))
                .be32(NftUapi.NFTA_CHAIN_POLICY, NftUapi.NF_ACCEPT)
                .text(NftUapi.NFTA_CHAIN_TYPE, type);
    }

    /** Whether the kernel's chain has the same hook, priority, policy and type. */
    boolean matches(AttributeReader attributes) throws NetlinkException {
        return attributes.find(NftUapi.NFTA_CHAIN_HOOK)
                && hasHook(attributes.nest())
                && attributes.findBe32(NftUapi.NFTA_CHAIN_POLICY, NftUapi.NF_ACCEPT) == NftUapi.NF_ACCEPT
                && NftUapi.findName(attributes, NftUapi.NFTA_CHAIN_TYPE).equals(type);
    }

    private boolean hasHook(AttributeReader attributes) throws NetlinkException {
        boolean same = true;
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_HOOK_HOOKNUM -> same &= attributes.be32() == hook;
                case NftUapi.NFTA_HOOK_PRIORITY -> same &= attributes.be32() == priority;
                default -> same = false;
            }
        }
        return same;
    }
}
