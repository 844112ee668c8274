package io.onlink.base.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people, templates, editors and wikis write them. Each has the same result as the plain form. */
class InputTextTest {
    private static final String SUBNET = "subnet: 10.42.1.0/24\r\n";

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

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void byteOrderMarkNamesTheEncoding(Charset charset) throws ConfigException {
        assertSame(file("\ufeff" + SUBNET + "mtu: 1480 # \u4e0a\u0a97\r\n", charset), "mtu: 1480");
        assertSame(file("\ufeff" + SUBNET + "mtu: 1480", charset), "mtu: 1480");
    }

    @Test
    void latin1InACommentIsHarmless() throws ConfigException {
        assertSame(file("# \u00e9t\u00e9\n" + SUBNET + "mtu: 1480 # caf\u00e9\n", ISO_8859_1), "mtu: 1480");
        assertSame(file("#\u00e9\n" + SUBNET + "# caf\u00e9\nmtu: 1480 # \u00f0", ISO_8859_1), "mtu: 1480");
    }

    /** PowerShell appends UTF-16 to any file, and a Linux shell appends UTF-8. The last rows have no mark. */
    @ParameterizedTest
    @CsvSource({
        "UTF-8, false, UTF-16LE, mtu: 1480, 2",
        "UTF-8, true, UTF-16BE, mtu: 1480, 2",
        "UTF-8, false, UTF-16, mtu: 1480, 2",
        "UTF-16LE, true, UTF-8, mtu: 1480, 2",
        "UTF-16LE, true, UTF-8, mtu:  1480, 2",
        "UTF-16BE, true, UTF-8, mtu: 1480, 2",
        "UTF-16BE, true, UTF-8, mtu:  1480, 2",
        "UTF-16LE, false, UTF-16LE, mtu: 1480, 1",
        "UTF-16BE, false, UTF-16BE, mtu: 1480, 1"
    })
    void mixedOrUnmarkedEncodingIsNamed(Charset first, boolean marked, Charset second, String appended, int line)
            throws ConfigException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(((marked ? "\ufeff" : "") + SUBNET).getBytes(first));
        bytes.writeBytes((appended + "\r\n").getBytes(second));

        assertThat(new Reading(directory).file(bytes.toByteArray()).problems())
                .singleElement(STRING)
                .contains("mixes UTF-8 and UTF-16", "line " + line, "save it as UTF-8", "(onlink.yaml)");
        assertThatThrownBy(() -> ConfigReader.ofContent(directory, bytes.toByteArray(), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("mixes UTF-8 and UTF-16");
        assertSame(file(SUBNET + appended + "\r\n", UTF_8), "mtu: 1480");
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
