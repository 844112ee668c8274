package io.onlink.feature.nat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.wire.FrameType;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks other agents from which address this host's packets come, and answers the same question for them. */
public final class AddressQuestions implements GossipSockets.Observer {
    private final GossipSockets sockets;
    private final Adviser adviser;
    private @Nullable AddressCheck check;

    /** An adviser answers a new host that asks for {@link FrameType#ADVICE}. It runs on the gossip thread. */
    public interface Adviser {
        Adviser NONE = (asker, placeholder) -> Optional.empty();

        /** Returns the advice for the host at {@code asker} that proposes this placeholder. Empty sends no answer. */
        Optional<NatAdvice> advise(Ipv4 asker, Ipv4 placeholder);
    }

    private AddressQuestions(GossipSockets sockets, Adviser adviser) {
        this.sockets = sockets;
        this.adviser = adviser;
    }

    /** Answers the questions that arrive at these sockets from now on. */
    public static AddressQuestions answerAt(GossipSockets sockets, Adviser adviser) {
        AddressQuestions questions = new AddressQuestions(sockets, adviser);
        sockets.observeBy(questions);
        return questions;
    }

    /** Starts an {@link AddressCheck}, whose results come on the gossip thread. */
    public void check(Membership membership, Consumer<Optional<AddressCheck.Finding>> result) {
        sockets.execute(() -> {
            GossipSettings settings = sockets.settings();
            AddressCheck started = new AddressCheck(
                    settings.advertised(), settings.site(), new Witnesses(settings, sockets, membership), result);
            check = started;
            sockets.handle(FrameType.SEEN, (from, boot, payload) -> {
                NatProbe.decode(from, payload).ifPresent(started::answer);
                return true;
            });
        });
    }

    @Override
    public void heard(Contact from) {
        if (check != null) {
            check.heard(from.ip());
        }
    }

    @Override
    public void asked(Contact from, byte[] payload) {
        NatProbe.answers(from, sockets.settings().site()).forEach(answer -> sockets.send(from, FrameType.SEEN, answer));
        if (payload.length == Integer.BYTES) {
            adviser.advise(from.ip(), Ip.of(payload).v4())
                    .ifPresent(advice -> sockets.send(from, FrameType.ADVICE, advice.encode()));
        }
    }
}
