package io.onlink.feature.guard.nft;

import static io.onlink.linux.nft.NftExpression.compareU32;
import static io.onlink.linux.nft.NftExpression.goTo;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftExpression.loadReversePath;
import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.linux.model.Device;
import io.onlink.linux.nft.ContainerChain;
import io.onlink.linux.nft.DropLog;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The table {@code inet onlink-sources}. It applies strict reverse path filtering (RFC 3704 section 2.2) to the packets that this host
 * forwards into the mesh with one of its {@link OwnSources}. Both layouts see the destination after DNAT.
 */
enum NftSourceLayout {
    /** Needs Linux 5.19, which allows {@code fib} in this hook. */
    FORWARD(NftUapi.NF_INET_FORWARD, loadMeta(NftUapi.NFT_META_OIFNAME)),

    /** For older kernels. With br_netfilter, it cannot tell bridged packets from routed ones. */
    PREROUTING(NftUapi.NF_INET_PRE_ROUTING, NftExpression.loadRouteLink());

    private static final String BASE = "forwarded";
    private static final String WRONG_LINK = "wrong-link";
    private static final String REFUSE = "refuse";

    private final int hook;

    @SuppressWarnings("ImmutableEnumChecker") // An expression only writes constants.
    private final NftExpression outputLink;

    NftSourceLayout(int hook, NftExpression outputLink) {
        this.hook = hook;
        this.outputLink = outputLink;
    }

    NftTable of(String tunnel, OwnSources own) {
        String spoofed = DropReason.SPOOFED.label();
        List<NftRule> rules = new ArrayList<>();
        BiConsumer<String, NftMatch> add = (chain, match) -> rules.add(new NftRule(chain, match.steps()));
        for (Prefix prefix : own.prefixes()) {
            // Most packets fail at the address, and that test is cheaper than the one of the family.
            NftMatch source = prefix.family() == Family.IPV4
                    ? ANY.within(NftExpression.SOURCE, prefix).of(Family.IPV4)
                    : from(prefix);
            add.accept(BASE, source.then(loadReversePath(), compareU32(Comparison.EQ, 0), goTo(WRONG_LINK)));
        }
        for (OwnSources.Card card : own.cards()) {
            add.accept(
                    WRONG_LINK,
                    from(card.network())
                            .named(NftUapi.NFT_META_IIFNAME, card.link())
                            .accept());
        }
        own.subnets()
                .forEach(subnet -> add.accept(WRONG_LINK, from(subnet).then(NftExpression.jump(ContainerChain.NAME))));
        rules.addAll(ContainerChain.rules(own.bridges()));
        for (String link : List.of(tunnel, Device.PREFIX + "+")) {
            add.accept(WRONG_LINK, ANY.named(outputLink, link).then(goTo(REFUSE)));
        }
        if (!own.direct().isEmpty()) {
            own.prefixes().forEach(prefix -> add.accept(WRONG_LINK, to(prefix).accept()));
            own.direct().forEach(prefix -> add.accept(WRONG_LINK, to(prefix).then(goTo(REFUSE))));
        }
        Stream.of(Family.values()).forEach(family -> add.accept(REFUSE, DropLog.add(family)));
        add.accept(REFUSE, ANY.drop(spoofed));
        return new NftTable(
                List.of(new NftChain(BASE, hook, NftLayout.PRIORITY_BEFORE_FILTER)),
                List.of(WRONG_LINK, ContainerChain.NAME, REFUSE),
                DropLog.sets(),
                rules,
                Map.of(spoofed, 0L));
    }

    private static NftMatch from(Prefix prefix) {
        return ANY.of(prefix.family()).within(NftMatch.source(prefix.family(), 0), prefix);
    }

    private static NftMatch to(Prefix prefix) {
        return ANY.of(prefix.family()).within(NftMatch.destination(prefix.family()), prefix);
    }
}
