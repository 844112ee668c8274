package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.mesh.Claims;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RejoinPlacesTest implements RejoinStore {
    private final SplittableRandom random = new SplittableRandom(1);
    private final Bytes token = RunKeys.newToken(random);
    private final Swim swim = new Swim(0, new Contact(Ipv4.parse("172.16.0.1"), 5114, 1), Bytes.EMPTY, token, random);
    private final RejoinPlaces places = new RejoinPlaces(
            swim, this, new NatMappings(Claims.one("a 192.0.2.1 @0"), boot -> Optional.empty(), () -> 0));
    private List<Contact> stored = List.of();

    @Override
    public List<Contact> last() {
        return stored;
    }

    @Override
    public void keep(List<Contact> members) {
        stored = members;
    }

    private static List<Contact> addresses(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Contact(new Ipv4(0x0a000001 + i), 5114, 0))
                .toList();
    }

    @Test
    void deadHostsDoNotDisplaceALiveMember() {
        Contact live = new Contact(Ipv4.parse("172.16.0.2"), 5114, 2);
        swim.addRejoinTargets(0, addresses(2000));
        swim.receive(0, live, new Message.News(List.of(new Swim(0, live, Bytes.EMPTY, token, random).self())));
        places.keep(false);
        assertThat(places.restore(Claims.of("b 172.16.0.2"), 0, random)).startsWith(live.anyBoot());
    }

    @Test
    void fewAddressesOfEphemeralHostsAreContacted() {
        List<Contact> lost = addresses(100);
        swim.addRejoinTargets(0, lost);
        lost.stream().skip(1).forEach(places::lostEphemeral);
        places.keep(true);
        assertThat(swim.rejoinTargets()).as("isolated").isEqualTo(lost);

        places.keep(false);
        assertThat(swim.rejoinTargets())
                .hasSize(1 + RejoinPlaces.MAX_EPHEMERAL)
                .startsWith(lost.get(0))
                .endsWith(lost.get(99));
        assertThat(stored).containsExactly(lost.get(0));
    }
}
