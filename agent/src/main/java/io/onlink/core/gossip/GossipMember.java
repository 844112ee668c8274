package io.onlink.core.gossip;

import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.utils.net.Address;
import io.onlink.base.thread.InputFaults;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Identity;
import java.util.HexFormat;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** SWIM's record of a member and its decoded advertisement, in the type that Atomix's membership service holds. */
final class GossipMember extends Member {
    private static final Properties NO_PROPERTIES = new Properties();

    final io.onlink.core.gossip.swim.Member held;

    /** The member's advertisement, or null if its bytes cannot be decoded. {@link #malformed} then has the reason. */
    final @Nullable Advertisement advertisement;

    final String malformed;

    /** Whether this member has been a suspect ever since this node learned of it, so its run may have ended already. */
    final boolean alwaysSuspected;

    /** The cached hash code. Atomix would compute it from all fields, for each member in each snapshot. */
    private final int hash;

    /** Whether a node key has signed this member's advertisement, or null until that is first checked. */
    private @Nullable Boolean signed;

    private GossipMember(
            io.onlink.core.gossip.swim.Member held,
            @Nullable Advertisement advertisement,
            String malformed,
            boolean neverAlive) {
        super(id(held.boot()), address(held.contact()), "", "", "", NO_PROPERTIES);
        this.held = held;
        this.advertisement = advertisement;
        this.malformed = malformed;
        this.alwaysSuspected = neverAlive && !isReachable();
        this.hash = super.hashCode();
    }

    /** Decodes SWIM's record {@code held}. {@code before} is this member as last decoded, if any, and saves work. */
    static GossipMember of(io.onlink.core.gossip.swim.Member held, @Nullable GossipMember before) {
        return of(held, before, UnaryOperator.identity());
    }

    /**
     * Decodes SWIM's record {@code held}. {@code before} is this member as last decoded, if any, and saves work. {@code
     * localize} sets the node IP of a newly decoded advertisement to the address at which this host reaches the member.
     */
    static GossipMember of(
            io.onlink.core.gossip.swim.Member held,
            @Nullable GossipMember before,
            UnaryOperator<Advertisement> localize) {
        if (before != null && before.held.equals(held)) {
            return before;
        }
        if (before != null
                && before.held.boot() == held.boot()
                && before.held.payload().equals(held.payload())) {
            return new GossipMember(held, before.advertisement, before.malformed, before.alwaysSuspected);
        }
        return read(held, before == null || before.alwaysSuspected, localize);
    }

    private static GossipMember read(
            io.onlink.core.gossip.swim.Member held, boolean neverAlive, UnaryOperator<Advertisement> localize) {
        Advertisement read = null;
        String reason = "";
        try {
            Advertisement said = AdvertisementCodec.decode(held.payload().toArray());
            if (said.boot() == held.boot()) {
                read = localize.apply(said);
            } else {
                reason = "it is that of " + said.name();
            }
        } catch (IllegalArgumentException e) {
            reason = String.valueOf(e.getMessage());
        } catch (RuntimeException | Error fault) {
            InputFaults.GOSSIP.dropped("the advertisement of " + held.contact(), fault);
            reason = "it could not be read; see the log";
        }
        return new GossipMember(held, read, reason, neverAlive);
    }

    /** Returns whether a node key has signed this member's advertisement. */
    boolean isSigned() {
        if (signed == null) {
            signed = advertisement != null
                    && advertisement.run().identity().filter(Identity::isSigned).isPresent();
        }
        return signed;
    }

    /** Converts a contact to an Atomix address. Its host includes the boot id: {@code 192.0.2.1~00c0ffee00c0ffee}. */
    static Address address(Contact contact) {
        return Address.from(contact.ip() + "~" + id(contact.boot()).id(), contact.port());
    }

    static MemberId id(long boot) {
        return MemberId.from(HexFormat.of().toHexDigits(boot));
    }

    /** Describes this member in messages when its name is unknown: {@code 00c0ffee00c0ffee at 172.16.165.33:5114}. */
    String text() {
        return id().id() + " at " + held.contact().ip() + ":" + held.contact().port();
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public boolean isReachable() {
        return held.state() == io.onlink.core.gossip.swim.State.ALIVE;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return super.equals(other);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
