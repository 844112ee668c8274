package io.onlink.feature.path.fallback;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.route.plan.Fallback;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.proto.v1.FallbackMessage;
import io.onlink.proto.v1.FallbackOffer;
import io.onlink.proto.v1.RelayAnswer;
import io.onlink.proto.v1.RelayRequest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Converts messages to signed protobuf and back. */
final class MessageCodec {
    private MessageCodec() {}

    /** For the run with the boot id {@code to}, from the run {@code from}. */
    static byte[] encode(PathMessage message, NodeKeyPair keys, long from, long to) {
        FallbackMessage.Builder out = FallbackMessage.newBuilder();
        if (message instanceof PathMessage.Tell tell) {
            Offer offer = tell.offer();
            out.setOffer(FallbackOffer.newBuilder()
                    .setSequence(tell.sequence())
                    .setAcknowledged(tell.acknowledged())
                    .setWantsReply(tell.wantsReply())
                    .setNeed(List.of(Fallback.Need.values()).indexOf(offer.need()))
                    .setFirst(offer.first())
                    .setWireguardKey(ByteString.copyFrom(offer.key().bytes()))
                    .setAddress(offer.address().orElse(Ipv4.ANY).bits())
                    .setRelay(offer.relay()
                            .map(UdpEndpoint::address)
                            .orElse(Ipv4.ANY)
                            .bits())
                    .setRelayPort(offer.relay().map(UdpEndpoint::port).orElse(0)));
        } else if (message instanceof PathMessage.Request request) {
            out.setRelayRequest(RelayRequest.newBuilder()
                    .setSender(request.sender().bits())
                    .setPeer(request.peer().bits()));
        } else if (message instanceof PathMessage.Answer answer) {
            out.setRelayAnswer(RelayAnswer.newBuilder()
                    .setPeer(answer.peer().bits())
                    .setRelay(answer.relay().address().bits())
                    .setRelayPort(answer.relay().port()));
        }
        byte[] body = out.build().toByteArray();
        return ByteBuffer.allocate(body.length + NodeKey.SIGNATURE)
                .put(body)
                .put(keys.sign(Purpose.FALLBACK, Purpose.between(from, to, body)))
                .array();
    }

    /** Empty if the bytes are malformed, of an unknown kind, or not signed by this run of the sender for the run {@code to}. */
    static Optional<PathMessage> decode(byte[] bytes, Advertisement sender, long to) {
        int end = Math.max(0, bytes.length - NodeKey.SIGNATURE);
        byte[] body = Arrays.copyOf(bytes, end);
        byte[] signature = Arrays.copyOfRange(bytes, end, bytes.length);
        if (sender.key()
                .filter(key -> key.hasSigned(Purpose.FALLBACK, Purpose.between(sender.boot(), to, body), signature))
                .isEmpty()) {
            return Optional.empty();
        }
        try {
            FallbackMessage in = FallbackMessage.parseFrom(body);
            return Optional.ofNullable(
                    switch (in.getBodyCase()) {
                        case OFFER -> tell(in.getOffer());
                        case RELAY_REQUEST ->
                            new PathMessage.Request(
                                    new Ipv4(in.getRelayRequest().getSender()),
                                    new Ipv4(in.getRelayRequest().getPeer()));
                        case RELAY_ANSWER -> answer(in.getRelayAnswer());
                        case BODY_NOT_SET -> null;
                    });
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static PathMessage answer(RelayAnswer in) {
        return new PathMessage.Answer(
                new Ipv4(in.getPeer()), new UdpEndpoint(new Ipv4(in.getRelay()), in.getRelayPort()));
    }

    private static PathMessage tell(FallbackOffer in) {
        Fallback.Need[] needs = Fallback.Need.values();
        return new PathMessage.Tell(
                in.getSequence(),
                in.getAcknowledged(),
                in.getWantsReply(),
                new Offer(
                        // The need of a later version includes all known ones.
                        needs[(int) Math.min(Integer.toUnsignedLong(in.getNeed()), needs.length - 1)],
                        in.getFirst(),
                        WireGuardKey.of(in.getWireguardKey().toByteArray()),
                        Optional.of(new Ipv4(in.getAddress())).filter(Ipv4::isUnicast),
                        in.getRelay() == 0
                                ? Optional.empty()
                                : Optional.of(new UdpEndpoint(new Ipv4(in.getRelay()), in.getRelayPort()))));
    }
}
