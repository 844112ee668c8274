package io.onlink.feature.carrier;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.route.plan.Carriers;
import java.util.List;
import java.util.Optional;

/** Gives the tests of other packages the carrier IPIP in UDP. */
public final class UdpCarriers {
    /** A host with {@code udp: always} has this carrier. */
    public static final Carriers ALWAYS = new Carriers(
            List.of(new Fou(Ipv4.parse("172.16.0.1"), OuterHeader.DEFAULT, true, false, 1)),
            Optional.empty(),
            List.of());

    private UdpCarriers() {}
}
