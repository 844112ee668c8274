package io.onlink.feature.rotation.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.base.key.Sha256;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.feature.report.Requests;
import io.onlink.proto.v1.Signed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** This class signs, verifies and parses the messages of {@code onlink/v1/keys.proto}. */
final class OrderCodec {
    private OrderCodec() {}

    static Signed sign(MessageLite body, Purpose purpose, NodeKeyPair keys) {
        byte[] bytes = body.toByteArray();
        return Signed.newBuilder()
                .setBody(ByteString.copyFrom(bytes))
                .setSignature(ByteString.copyFrom(keys.sign(purpose, bytes)))
                .build();
    }

    static boolean isFrom(HostEntry host, Signed signed, Purpose purpose) {
        var key = host.node().key();
        return key.isPresent()
                && key.get()
                        .hasSigned(
                                purpose,
                                signed.getBody().toByteArray(),
                                signed.getSignature().toByteArray());
    }

    /** Parses a protobuf message, and returns nothing if the bytes are malformed. */
    static <T> Optional<T> parse(Parser<T> parser, byte[] bytes) {
        try {
            return Optional.of(parser.parseFrom(Requests.checked(bytes)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static ByteString hash(byte[] bytes) {
        return ByteString.copyFrom(Sha256.of(bytes));
    }

    static ByteString hash(MeshKey key) {
        return hash(key.text().getBytes(StandardCharsets.US_ASCII));
    }

    static ByteString hash(Collection<NodeName> names) {
        return hash(lines(names.stream().sorted().toList()).getBytes(StandardCharsets.US_ASCII));
    }

    static String lines(Collection<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining("\n"));
    }

    static Optional<NodeName> name(String text) {
        try {
            return Optional.of(new NodeName(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static List<NodeName> names(String lines) {
        return lines.lines()
                .limit(2L * HostRegister.MAX_HOSTS)
                .flatMap(line -> name(line).stream())
                .toList();
    }

    static List<String> fingerprints(String lines) {
        return lines.lines()
                .limit(2L * Keyring.MAX_KEYS)
                .filter(line -> line.matches("[0-9a-f]{8}"))
                .toList();
    }
}
