package io.onlink.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import java.io.ByteArrayOutputStream;
import java.util.SplittableRandom;

/** Versions of the agent that run together while a mesh is upgraded. */
enum AgentVersion {
    /** Does not send seniority, grant and version. */
    OLDER,
    CURRENT,
    /** Sends fields that the current version does not know: field 200, a number, and field 201, three bytes. */
    NEWER;

    private static final byte[] UNKNOWN_FIELDS = {(byte) 0xc0, 0x0c, 42, (byte) 0xca, 0x0c, 3, 'n', 'e', 'w'};

    /** A random version, mostly the current one. */
    static AgentVersion any(SplittableRandom random) {
        int roll = random.nextInt(8);
        return roll == 0 ? OLDER : roll == 1 ? NEWER : CURRENT;
    }

    /** Whether claims of this version contain a seniority. */
    boolean hasSeniority() {
        return this != OLDER;
    }

    /** Encodes an advertisement as this version does. */
    byte[] encode(Advertisement self) {
        byte[] bytes = AdvertisementCodec.encode(self);
        if (this == NEWER) {
            ByteArrayOutputStream later = new ByteArrayOutputStream();
            later.writeBytes(bytes);
            later.writeBytes(UNKNOWN_FIELDS);
            return later.toByteArray();
        }
        return this == OLDER ? withoutNewFields(bytes) : bytes;
    }

    private static byte[] withoutNewFields(byte[] bytes) {
        try {
            return io.onlink.proto.v1.Advertisement.parseFrom(bytes).toBuilder()
                    .clearSeniority()
                    .clearGrant()
                    .clearVersion()
                    .build()
                    .toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
