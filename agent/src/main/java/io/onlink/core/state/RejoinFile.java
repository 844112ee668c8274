package io.onlink.core.state;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.RejoinStore;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Swim;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code places}: addresses at which this agent tries to rejoin the mesh after a restart. So the two sides of
 * a network partition find each other again even if all agents were restarted.
 *
 * <p>The file is in {@link ChecksummedFormat}. Each address is an IP (4 bytes) and a port (2 bytes), in network order.
 *
 * <p>No route depends on this file.
 */
public final class RejoinFile implements RejoinStore {

    private static final String FORMAT = "onlink places 1";
    private static final int LENGTH = Integer.BYTES + Short.BYTES;
    private static final int MAX_BYTES = ChecksummedFormat.overhead(FORMAT) + Swim.MAX_REJOIN_TARGETS * LENGTH;

    private final StateDirectory state;
    private @Nullable List<Contact> kept;

    public RejoinFile(StateDirectory state) {
        this.state = state;
    }

    /** Saves these rejoin targets soon, if they have changed, and returns at once. Only one thread may call this. */
    @Override
    public void keep(List<Contact> list) {
        if (!list.equals(kept)) {
            List<Contact> copy = List.copyOf(list);
            kept = copy;
            state.soon(StateFile.PLACES, directory -> StateFile.PLACES.write(directory, encode(copy)));
        }
    }

    @Override
    public List<Contact> last() {
        return read(state.path());
    }

    /** Returns the rejoin targets that are saved in this state directory; none if there is no usable file. */
    public static List<Contact> read(Path directory) {
        return StateFile.PLACES
                .readOrIgnore(
                        directory, MAX_BYTES, RejoinFile::decode, "members lost before this start are not contacted")
                .orElse(List.of());
    }

    static byte[] encode(List<Contact> addresses) {
        return ChecksummedFormat.encode(
                FORMAT,
                addresses.size() * LENGTH,
                buffer -> addresses.forEach(
                        address -> buffer.putInt(address.ip().bits()).putShort((short) address.port())));
    }

    static List<Contact> decode(byte[] bytes) {
        ByteBuffer buffer = ChecksummedFormat.decode(FORMAT, bytes);
        List<Contact> addresses = new ArrayList<>();
        while (buffer.remaining() >= LENGTH) {
            Ipv4 ip = new Ipv4(buffer.getInt());
            int port = Short.toUnsignedInt(buffer.getShort());
            if (port == 0 || !(ip.isUnicast() || ip.isLoopback())) {
                throw new IllegalArgumentException("no host can have the address " + ip + ":" + port);
            }
            addresses.add(new Contact(ip, port, 0));
        }
        if (buffer.hasRemaining()) {
            throw new IllegalArgumentException("its last address is incomplete");
        }
        return addresses;
    }
}
