package io.onlink.core.state;

import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code view}: the peers of the last run. If no other host answers at a start, these peers get routes.
 *
 * <p>The file is in {@link ChecksummedFormat}. It has the number of peers (4 bytes), then for each peer the length of
 * its advertisement (2 bytes) and the advertisement as in gossip. Numbers are in network order.
 *
 * <p>An empty list is saved only if members have left. Otherwise an isolated host would forget the mesh.
 */
public final class PeerCacheFile {
    static final int MAX_PEERS = PeerView.MAX_MEMBERS;

    private static final String FORMAT = "onlink view 1";

    /** The size in bytes of a file with the most peers and the longest advertisements. A longer file is ignored. */
    static final int MAX_BYTES = ChecksummedFormat.overhead(FORMAT)
            + Integer.BYTES
            + MAX_PEERS * (Short.BYTES + AdvertisementCodec.MAX_BYTES);

    private final StateDirectory state;
    private @Nullable List<Advertisement> kept;

    /** Caches the encoded advertisements from one write to the next. Only the thread that writes the file uses it. */
    private IdentityHashMap<Advertisement, byte[]> written = new IdentityHashMap<>();

    public PeerCacheFile(StateDirectory state) {
        this.state = state;
    }

    /**
     * Saves the peers' advertisements soon, if they have changed, and returns at once. Only one thread may call this.
     *
     * <p>If the list has lost a peer, the write begins at once, so that a start after a crash does not route to it.
     */
    public void keep(List<Advertisement> list) {
        List<Advertisement> before = kept;
        if (list.equals(before)) {
            return;
        }
        List<Advertisement> copy = List.copyOf(list);
        kept = copy;
        state.soon(StateFile.VIEW, directory -> StateFile.VIEW.write(directory, encodeAgain(copy)));
        Set<NodeName> names = copy.stream().map(Advertisement::name).collect(Collectors.toSet());
        if (before != null && !before.stream().map(Advertisement::name).allMatch(names::contains)) {
            state.hurry(StateFile.VIEW);
        }
    }

    private byte[] encodeAgain(List<Advertisement> peers) {
        IdentityHashMap<Advertisement, byte[]> before = written;
        written = new IdentityHashMap<>(peers.size());
        peers.forEach(advert -> written.put(advert, before.computeIfAbsent(advert, AdvertisementCodec::encode)));
        return encode(peers, written::get);
    }

    /** Returns the peers that the last run has saved; none if the file is missing, or unusable, which is logged. */
    public static List<Advertisement> read(Path directory) {
        return StateFile.VIEW
                .readOrIgnore(directory, MAX_BYTES, PeerCacheFile::decode, "routes are added when a seed answers")
                .orElse(List.of())
                .stream()
                .map(PeerCacheFile::withLostFeatures)
                .toList();
    }

    /**
     * An agent of 0.8.0 stores the advertisement of a newer peer without the features that it does not know. The peer
     * would then seem to prefer encryption, and to have a smaller tunnel. Its real wish follows when it is heard.
     */
    private static Advertisement withLostFeatures(Advertisement advert) {
        Set<Feature> features = advert.features();
        if (!features.containsAll(List.of(Feature.BASELINE, Feature.ENCRYPT))
                || features.contains(Feature.PLAIN_IN_PRIVATE)
                || features.contains(Feature.PREFERS_ENCRYPTION)
                || advert.run().isOfRelease08()) {
            return advert;
        }
        Set<Feature> all = new HashSet<>(features);
        all.addAll(features.contains(Feature.ENCRYPT_REQUIRED) ? Set.of() : Set.of(Feature.PLAIN_IN_PRIVATE));
        all.addAll(features.contains(Feature.BRIDGE) ? Set.of(Feature.MTU_OF_BRIDGE) : Set.of());
        return advert.featuring(all);
    }

    /** Returns the peers that the last run has saved; none, and no warning, if this user may not read the file. */
    public static List<Advertisement> readIfAllowed(Path directory) {
        return Files.isReadable(StateFile.VIEW.in(directory)) ? read(directory) : List.of();
    }

    /** Returns the bytes of the file {@code view} for these peers, or for the first {@value #MAX_PEERS} of them. */
    static byte[] encode(List<Advertisement> peers) {
        return encode(peers, AdvertisementCodec::encode);
    }

    private static byte[] encode(List<Advertisement> peers, Function<Advertisement, byte[]> codec) {
        List<byte[]> encoded = peers.stream().limit(MAX_PEERS).map(codec).toList();
        int length =
                encoded.stream().mapToInt(peer -> Short.BYTES + peer.length).sum();
        return ChecksummedFormat.encode(FORMAT, Integer.BYTES + length, buffer -> {
            buffer.putInt(encoded.size());
            encoded.forEach(peer -> buffer.putShort((short) peer.length).put(peer));
        });
    }

    /**
     * Returns the peers' advertisements from the bytes of the file {@code view}.
     *
     * @throws IllegalArgumentException if the content is not exactly what {@link #encode} writes
     */
    static List<Advertisement> decode(byte[] bytes) {
        ByteBuffer buffer = ChecksummedFormat.decode(FORMAT, bytes);
        try {
            int count = buffer.getInt();
            if (count < 0 || count > MAX_PEERS) {
                throw new IllegalArgumentException("its number of peers, " + count + ", is not 0 to " + MAX_PEERS);
            }
            List<Advertisement> peers = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] peer = new byte[Math.min(Short.toUnsignedInt(buffer.getShort()), buffer.remaining())];
                buffer.get(peer);
                peers.add(AdvertisementCodec.decode(peer));
            }
            if (buffer.hasRemaining()) {
                throw new IllegalArgumentException("it has more bytes than its peers need");
            }
            return peers;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("it ends before its last peer", e);
        }
    }
}
