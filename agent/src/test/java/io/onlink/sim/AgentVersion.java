package io.onlink.sim;

import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import java.io.ByteArrayOutputStream;
import java.util.SplittableRandom;

/** Versions of the agent that run together while a mesh is upgraded. */
enum AgentVersion {
    CURRENT,
    /** Sends fields that the current version does not know: field 200, a number, and field 201, three bytes. */
    NEWER;

    private static final byte[] UNKNOWN_FIELDS = {(byte) 0xc0, 0x0c, 42, (byte) 0xca, 0x0c, 3, 'n', 'e', 'w'};

    /** A random version, mostly the current one. */
    static AgentVersion any(SplittableRandom random) {
        return random.nextInt(8) == 1 ? NEWER : CURRENT;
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
        return bytes;
    }
}
