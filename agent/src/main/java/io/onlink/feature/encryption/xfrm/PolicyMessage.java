package io.onlink.feature.encryption.xfrm;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import org.jspecify.annotations.Nullable;

/** Writes and reads {@code struct xfrm_userpolicy_info}. Blocking policies have a template too, for its reqid. */
final class PolicyMessage {
    // Size of the structure, and offsets in it.
    private static final int BYTES = 168;
    private static final int DST = 0;
    private static final int SRC = 16;
    private static final int DST_PORT = 32;
    private static final int SRC_PORT = 36;
    private static final int PROTOCOL = 44;
    private static final int DIRECTION = 160;
    private static final int ACTION = 161;

    // The same for struct xfrm_user_tmpl.
    private static final int TEMPLATE_BYTES = 64;
    private static final int TEMPLATE_DST = 0;
    private static final int TEMPLATE_SPI = 16;
    private static final int TEMPLATE_SRC = 28;
    private static final int TEMPLATE_REQID = 44;
    private static final int TEMPLATE_MODE = 48;

    /** The lowest number wins. This one precedes the policies of IKE daemons, which may exempt whole networks. */
    private static final int PRIORITY = 114;

    private PolicyMessage() {}

    /** The type is XFRM_MSG_NEWPOLICY or XFRM_MSG_UPDPOLICY. */
    static void write(MessageWriter out, int type, EspPolicy policy) {
        Structs.selector(out.start(type, 0), policy.selector());
        Structs.unlimitedLifetime(out);
        out.u32(priority(policy)).u32(0);
        int action = policy.block() ? XfrmUapi.XFRM_POLICY_BLOCK : XfrmUapi.XFRM_POLICY_ALLOW;
        // An ICMP error quotes the decrypted packet, so it must be encrypted too.
        int flags = policy.selector().out() ? XfrmUapi.XFRM_POLICY_ICMP : 0;
        out.bytes(direction(policy), action, flags, 0).u32(0);

        Structs.id(out.header(XfrmUapi.XFRMA_TMPL, TEMPLATE_BYTES), policy.template());
        Structs.family(out, 0, 0);
        Structs.address(out, policy.template().src());
        out.u32(Structs.REQID).bytes(Structs.mode(policy.template()), 0, 0, 0);
        out.u32(-1).u32(-1).u32(-1); // any algorithm
        mark(out, policy);
    }

    /** For strangers, every policy of another program comes first. */
    private static int priority(EspPolicy policy) {
        if (policy.peer().equals(Ipv4.ANY)) {
            return Integer.MAX_VALUE;
        }
        boolean wholeVtiLink = policy.selector().mark() != 0 && !policy.block();
        return wholeVtiLink ? PRIORITY + 1 : PRIORITY;
    }

    /** {@code struct xfrm_userpolicy_id}. */
    static void delete(MessageWriter out, EspPolicy policy) {
        Structs.selector(out.start(XfrmUapi.XFRM_MSG_DELPOLICY, 0), policy.selector());
        out.u32(0).bytes(direction(policy), 0, 0, 0);
        mark(out, policy);
    }

    private static int direction(EspPolicy policy) {
        return policy.selector().out() ? XfrmUapi.XFRM_POLICY_OUT : XfrmUapi.XFRM_POLICY_IN;
    }

    private static void mark(MessageWriter out, EspPolicy policy) {
        if (policy.selector().mark() != 0) {
            out.header(XfrmUapi.XFRMA_MARK, 8).u32(policy.selector().mark()).u32(-1);
        }
    }

    /** Null for a policy of another program. */
    static @Nullable EspPolicy decode(MessageReader in) throws NetlinkException {
        EspState template = null;
        int mark = 0;
        AttributeReader attribute = in.attributes(BYTES);
        while (attribute.next()) {
            if (attribute.type() == XfrmUapi.XFRMA_MARK) {
                mark = attribute.u32At(0);
            } else if (attribute.type() == XfrmUapi.XFRMA_TMPL && attribute.u32At(TEMPLATE_REQID) == Structs.REQID) {
                template = new EspState(
                        new Ipv4(attribute.be32At(TEMPLATE_SRC)),
                        new Ipv4(attribute.be32At(TEMPLATE_DST)),
                        attribute.be32At(TEMPLATE_SPI),
                        attribute.u8At(TEMPLATE_MODE) == XfrmUapi.XFRM_MODE_TUNNEL);
            }
        }
        if (template == null) {
            return null;
        }
        EspPolicy.Selector selector = new EspPolicy.Selector(
                in.u8(DIRECTION) == XfrmUapi.XFRM_POLICY_OUT,
                new Ipv4(Structs.be32(in, SRC)),
                new Ipv4(Structs.be32(in, DST)),
                in.u8(PROTOCOL),
                Structs.be32(in, SRC_PORT) >>> 16,
                Structs.be32(in, DST_PORT) >>> 16,
                mark);
        return new EspPolicy(selector, template, in.u8(ACTION) == XfrmUapi.XFRM_POLICY_BLOCK);
    }
}
