package io.onlink.feature.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.inet.Ip;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.feature.access.Policies;
import io.onlink.observe.metrics.Scrapes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This host is db-1 with 10.42.1.0/24. The scenario services has real containers and a real dnsmasq. */
class ServicesTest {
    private static final long SECOND = 1_000_000_000;

    private Config config;
    private Services services;
    private List<String> drained = List.of();
    private List<Advertisement> absent = List.of(Claims.one("Off 192.0.2.8 10.42.8.0/24"));
    private Instance.Role role = Instance.Role.REPLICA;

    private void start(String settings) throws ConfigException {
        config = Policies.config(settings);
        services =
                new Services(() -> config, Policies.SUBNETS, new Stored<>(drained, list -> drained = list), () -> {});
    }

    /** Each offer has the form HOST SERVICE ADDRESS... The host "off" has lost its routes. */
    private void hear(Map<NodeName, Silence> silent, String... offers) {
        List<Advertisement> claims = Stream.of(offers)
                .map(offer -> offer.split(" ", -1))
                .map(words -> Claims.one(words[0] + " 192.0.2.9 10.42.0.0/16")
                        .attached(Attachment.NONE.offering(List.of(new Instance(
                                words[1],
                                Stream.of(words).skip(2).map(Ip::parse).toList(),
                                role)))))
                .toList();
        PeerView view = new PeerView(
                Policies.PEERS.stream().sorted(Comparator.comparing(Peer::name)).toList(), List.of());
        services.follow(new ServiceDirectory(config, view, claims, absent, silent, true), 0);
    }

    private String notes() {
        return Statuses.of(services).problems().toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service=none                          | ops db 10.42.4.2 fd42:4::2 | 10.42.4.2 db.onlink;fd42:4::2 db.onlink; | []
            service=none                          | ops db 10.42.2.2 fd42:4::2 | fd42:4::2 db.onlink;    | []
            service=none                          | web-1 db 192.168.2.2       | ''                      | []
            service=none                          | unrouted db 10.42.9.2      | ''                      | []
            service=none                          | ops db-1 10.42.4.2         | ''                      | name of a host
            service=none                          | ops ops 10.42.4.2          | ''                      | name of a host
            service=none                          | ops off 10.42.4.2          | ''                      | name of a host
            allow=ops:all@bd.onlink               | ops db 10.42.4.2           | 10.42.4.2 db.onlink;    | no instance matches
            authority=/a grant=/g                 | web-1 web 10.42.2.2        | 10.42.2.2 web.onlink;   | []
            authority=/a grant=/g                 | web-1 we 10.42.2.2         | ''                      | service-hosts+=we@web-1
            authority=/a grant=/g service-hosts=db@web-* | web-1 db 10.42.2.2  | 10.42.2.2 db.onlink;    | []
            authority=/a grant=/g service-hosts=db@web-* | web-1 ca 10.42.2.2  | ''                      | service-hosts+=ca@web-1
            authority=/a grant=/g service-hosts=*@web-*  | ops db 10.42.4.2    | ''                      | service-hosts+=db@ops
            """)
    void offerGivesTheseAnswersAndThisNote(String settings, String offer, String answers, String note)
            throws ConfigException {
        start(settings);
        hear(Map.of(), offer);

        assertThat(services.hostsFile()).isEqualTo(answers.replace(';', '\n'));
        assertThat(notes()).contains(note);
    }

    @Test
    void hostThatDoesNotAnswerIsTheLastResort() throws ConfigException {
        start("service=none");
        hear(
                Map.of(
                        new NodeName("ops"),
                        Silence.UNDERLAY,
                        new NodeName("guest"),
                        Silence.UNDERLAY,
                        new NodeName("web-1"),
                        Silence.REACHABLE),
                "ops db 10.42.4.2",
                "web-1 db 10.42.2.2",
                "guest ca 10.42.5.2");

        assertThat(services.hostsFile()).isEqualTo("10.42.2.2 db.onlink\n10.42.5.2 ca.onlink\n");
    }

    @Test
    void onlyHealthyInstancesInThisHostsSubnetsCount() throws ConfigException {
        start("service=SSH.onlink");
        services.local().update("""
                up web 1 10.42.1.2
                local web 1 10.42.1.2
                unhealthy db 2 10.42.1.3
                up old 3 10.42.7.2
                invalid - 4 10.42.1.4
                later kind of line
                """, 0);

        assertThat(services.hostsFile())
                .isEqualTo("10.42.1.1 ssh.onlink\n10.42.1.2 web.onlink\nfd42:1::1 ssh.onlink\n");
        assertThat(services.local().running()).map(Instance::service).containsExactly("ssh", "web", "db");
        assertThat(Scrapes.lines(services))
                .contains("onlink_service_instances{name=\"db\"} 0.0", "onlink_service_instances{name=\"web\"} 1.0");
        assertThat(notes()).contains("invalid label or alias: 10.42.1.4").doesNotContain("itself");
        hear(Map.of(), "ops web 10.42.4.2");
        assertThat(notes()).contains("answers the name itself: web");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10})
    void containerThatKeepsRestartingIsHeldBackAlone(int seconds) throws ConfigException {
        start("service=none");
        IntFunction<String> lines = process -> "up db 0 10.42.1.2\nup db " + process + " 10.42.1.3\n";
        for (int now = 0; now < 300; now++) {
            services.local().update(lines.apply(now / seconds), now * SECOND);
            if (now > 9 * seconds) {
                assertThat(services.hostsFile()).isEqualTo("10.42.1.2 db.onlink\n");
            }
        }

        services.local().update(lines.apply(299 / seconds), 315 * SECOND);
        assertThat(services.local().offered()).hasSize(2);
    }

    @Test
    void runEndsBeforeNewHostsWouldDoubtItsIncarnation() throws ConfigException {
        AtomicInteger restarts = new AtomicInteger();
        start("service=none");
        services.local().restartBy(() -> true, restarts::incrementAndGet);
        services.begin(Claims.one("db-1 192.0.2.1 10.42.1.0/24"));

        for (int change = 1; change <= 500; change++) {
            assertThat(restarts).hasValue(0);
            services.local().update(change % 2 == 1 ? "up db 1 10.42.1.2" : "", change * 60L * SECOND);
        }

        assertThat(restarts).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void runGoesOnWhileAPeerIsAbsentOrAKeyChanges(boolean hasAbsent, boolean idle) throws ConfigException {
        AtomicInteger restarts = new AtomicInteger();
        start("service=none");
        services.local().restartBy(() -> idle, restarts::incrementAndGet);
        services.begin(Claims.one("db-1 192.0.2.1 10.42.1.0/24"));
        absent = hasAbsent ? absent : List.of();
        hear(Map.of());

        for (int change = 1; change <= 850; change++) {
            assertThat(restarts).hasValue(0);
            services.local().update(change % 2 == 1 ? "up db 1 10.42.1.2" : "", change * 60L * SECOND);
        }

        assertThat(restarts).hasValue(1);
    }

    @Test
    void stoppingInstanceLeavesTheAnswersAndKeepsItsRule() throws ConfigException {
        start("service=none");
        services.local().update("stopping web 1 10.42.1.2\noutside stray 2", 0);

        assertThat(services.hostsFile()).isEmpty();
        assertThat(services.local().running()).map(Instance::service).containsExactly("web");
        assertThat(notes()).contains("not in the network onlink: stray");
    }

    @Test
    void drainOutlastsARestartAndCoversNewInstances() throws ConfigException {
        start("service=none");
        services.close();
        services.local().drain("web");
        start("service=none");
        services.close();
        String lines = "up web 1 10.42.1.2\nup db 2 10.42.1.3";
        services.local().update(lines, 0);
        assertThat(services.hostsFile()).isEqualTo("10.42.1.3 db.onlink\n");
        assertThat(services.local().running()).hasSize(2);
        assertThat(notes()).contains("leaves out its instances of web", "onlink drain --undo");

        services.local().undrain(LocalServices.ALL);
        services.local().update(lines, 2 * SECOND);
        assertThat(services.hostsFile()).contains("web.onlink");

        assertThat(services.local().drainUntilRestart()).isTrue();
        assertThat(services.hostsFile()).isEmpty();
        assertThat(drained).isEmpty();
    }

    @Test
    void aliasOnTwoHostsKeepsBothAddressesAndGetsANote() throws ConfigException {
        start("service=none");
        role = Instance.Role.ALIAS;
        hear(Map.of(), "ops db 10.42.4.2", "web-1 db 10.42.2.2");

        assertThat(services.hostsFile()).isEqualTo("10.42.2.2 db.onlink\n10.42.4.2 db.onlink\n");
        assertThat(notes()).contains("db on ops and web-1");
    }

    @Test
    void offerWithoutTheLabelLosesAgainstASingleOneAndIsNamed() throws ConfigException {
        start("service=db");
        services.local().update("", 0);
        role = Instance.Role.SINGLE;
        hear(Map.of(), "ops db 10.42.4.2");

        assertThat(services.hostsFile()).isEqualTo("10.42.4.2 db.onlink\n");
        assertThat(notes()).contains("onlink.single: db@db-1");
    }

    @Test
    void advertisementChangesEveryTwoSecondsAtMost() throws ConfigException {
        start("service=none");
        services.local().update("up db 1 10.42.1.2", 0);

        services.local().update("", SECOND);
        assertThat(services.local().running()).isEmpty();
        assertThat(services.local().offered()).hasSize(1);
        services.local().update("", 2 * SECOND);
        assertThat(services.local().offered()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 32", "63, 11"})
    void tooManyInstancesCostNeitherRoutesNorTheSignature(int length, int fitting) throws ConfigException {
        NodeKeyPair keys = NodeKeyPair.generate(new SplittableRandom(1));
        Advertisement first = KeyedClaim.of("db-1 192.0.2.1 10.42.1.0/24", keys).signed();
        start("service=none");
        services.local().restartBy(() -> true, () -> {});
        services.begin(first);
        services.local()
                .update(
                        IntStream.range(10, 99)
                                .mapToObj(i -> "up " + "x".repeat(length - 2) + i + " 1 10.42.1." + i + "\n")
                                .collect(Collectors.joining()),
                        0);

        Advertisement heard = AdvertisementCodec.decode(AdvertisementCodec.sign(
                AdvertisementCodec.encode(
                        first.attached(Attachment.NONE.offering(services.local().running()))),
                keys));

        assertThat(heard.subnets()).isEqualTo(first.subnets());
        assertThat(heard.run().identity().orElseThrow().isSigned()).isTrue();
        assertThat(services.local().offered()).hasSize(fitting);
        assertThat(heard.attachment().instances())
                .containsAll(services.local().offered())
                .hasSizeLessThanOrEqualTo(32);
        assertThat(notes()).contains("too many instances");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "service=a.b",
                "service=*",
                "service-hosts=db",
                "service-hosts=db@",
                "service-hosts=a.b@c",
                "service-hosts=db@10.0.0.0/8"
            })
    void wrongSettingIsRefused(String setting) {
        assertThatThrownBy(() -> start(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("service");
    }

    private List<String> lost() {
        return Scrapes.lines(services).stream()
                .filter(line -> line.startsWith("onlink_service_lost"))
                .toList();
    }

    @Test
    void lastInstanceIsLostUnlessItWasDrained() throws ConfigException {
        start("service=none");
        hear(Map.of(), "ops db 10.42.4.2", "web-1 db 10.42.2.2");
        hear(Map.of(), "web-1 db 10.42.2.2");
        assertThat(lost()).isEmpty();
        hear(Map.of());
        assertThat(lost()).containsExactly("onlink_service_lost{name=\"db\",node=\"web-1\"} 1.0");
        hear(Map.of(), "ops db 10.42.4.2");
        assertThat(lost()).isEmpty();

        role = Instance.Role.DRAINED;
        hear(Map.of(), "ops db 10.42.4.2");
        hear(Map.of());
        assertThat(lost()).isEmpty();
    }

    @Test
    void drainHasASeriesUntilItEnds() throws ConfigException {
        start("service=none");
        services.local().drain("db");
        assertThat(Scrapes.lines(services)).contains("onlink_service_drained{name=\"db\"} 1.0");

        services.local().undrain("db");
        assertThat(Scrapes.lines(services)).noneMatch(line -> line.startsWith("onlink_service_drained"));
    }

    @Test
    void lossEndsAfterTwoDays() {
        LostServices losses = new LostServices();
        Instance db = new Instance("db", List.of(Ip.parse("10.42.4.2")));
        losses.follow(List.of(Listing.of(db, new NodeName("ops"))), 0);
        losses.follow(List.of(), SECOND);

        losses.follow(List.of(), 48 * 3600 * SECOND);
        assertThat(losses.lastHosts()).containsOnlyKeys("db");
        losses.follow(List.of(), (48 * 3600 + 1) * SECOND);
        assertThat(losses.lastHosts()).isEmpty();
    }
}
