package io.onlink.base.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings as people, templates, editors and wikis write them. Each has the same result as the plain form. */
class InputTextTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiterString = "=>", quoteCharacter = '~', textBlock = """
                    probe: False                 => probe: false
                    probe: NO                    => probe: false
                    probe: off                   => probe: false
                    probe: 0                     => probe: false
                    insecure: yes                => insecure: true
                    insecure: On                 => insecure: true
                    insecure: 1                  => insecure: true
                    insecure: "True"             => insecure: true
                    http: false                  => http: off
                    http: http://localhost:5115/ => http: 127.0.0.1:5115
                    guard: False                 => guard: off
                    bridge: None                 => bridge: none
                    bridge: Br0                  => bridge: Br0
                    log-level: INFO              => log-level: info
                    mtu: AUTO                    => mtu: auto
                    mass-departure-share: 50 %   => mass-departure-share: 50
                    hold: 60 S                   => hold: 60s
                    view-max-age: 0              => view-max-age: 0s
                    seed: []                     => seed: none
                    seed:                        => seed: none
                    seed: ''                     => seed: none
                    seed: None                   => seed: none
                    seed: a b                    => seed: a,b
                    seed: a; b,                  => seed: a,b
                    seed: "['a', 'b']"           => seed: a,b
                    seed: '"a", "b"'             => seed: a,b
                    seed: "[a b]"                => seed: a,b
                    seed: |\\n  a\\n  b # two\\n    => seed: a,b
                    seed: http://a:5114/         => seed: a:5114
                    seed: "[172.16.165.33]:5114" => seed: 172.16.165.33:5114
                    mtu:\u00a01480               => mtu: 1480
                    mtu: 1480\u00a0              => mtu: 1480
                    mtu: \u200b1480\ufeff        => mtu: 1480
                    node-name: \u201cb\u201d     => node-name: b
                    node-name: \u201eb\u201c     => node-name: b
                    """)
    void valueMeansTheSameAsThePlainForm(String written, String plain) throws ConfigException {
        assertSame(file("subnet: 10.42.1.0/24\n" + written.translateEscapes() + "\n", UTF_8), plain);
    }

    @Test
    void fileMayBeUtf8OrUtf16() throws ConfigException {
        for (String mark : List.of("", "\ufeff")) {
            for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                assertSame(file(mark + "subnet: 10.42.1.0/24\r\nmtu: 1480\r\n", charset), "mtu: 1480");
            }
        }
    }

    @Test
    void flagsMayBeCopiedFromAWebPage() throws ConfigException {
        List<String> flags = InputText.arguments("--subnet\u00a010.42.1.0/24", "\u2013mtu", "\u201c1480\u201d");
        assertThat(flags).containsExactly("--subnet", "10.42.1.0/24", "--mtu", "\u201c1480\u201d");
        assertSame(new Reading(directory).flags(flags), "mtu: 1480");
        assertSame(new Reading(directory).flags(List.of("--subnet 10.42.1.0/24", "--mtu 1480")), "mtu: 1480");
    }

    private Reading file(String text, Charset charset) {
        return new Reading(directory).file(text.getBytes(charset));
    }

    private void assertSame(Reading written, String plain) throws ConfigException {
        Config config = written.config();
        assertThat(config)
                .usingRecursiveComparison()
                .ignoringFields("effective")
                .isEqualTo(file("subnet: 10.42.1.0/24\n" + plain + "\n", UTF_8).config());
    }
}
