package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagerFilesTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [Match];Name=*                              | true
            [Match];Name = en* tunl0                    | true
            # all links;[Match];[Network];DHCP=yes      | true
            [Match];Name=!lo eth0;[Network];DHCP=yes    | true
            [Match];Name=!tunl* lo;[Network];DHCP=yes   | false
            [Match];Name=en*;[Network];DHCP=yes         | false
            [Match];Name=*;[Link];Unmanaged=yes         | false
            [Network];KeepConfiguration=yes             | false
            [DHCP];CriticalConnection=true              | false
            [Match];Name=*;Type=ether;[Network];DHCP=no | false
            [Match];Name=[;[Network];DHCP=no            | false
            ''                                          | false
            """)
    void aFileMatchesTheTunnel(String lines, boolean managed) throws Exception {
        Path file = write("etc/systemd/network/50-all.network", lines);
        assertThat(ManagerFiles.managing("tunl0", root).equals(Optional.of(file)))
                .isEqualTo(managed);
    }

    private Path write(String name, String lines) throws Exception {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, lines.replace(';', '\n'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etc/systemd/network/a.network           | [Match];Name=eth0 tunl0;Kind=ipip                    | true
            run/systemd/network/10-netplan.network  | [Match];Name=tunl*                                   | true
            usr/lib/systemd/network/a.netdev        | [NetDev];Name = tunl0                                | true
            etc/systemd/network/a.network           | [Match];Name=*;[Network];DHCP=yes                    | false
            etc/systemd/network/a.network           | [Match];Name=!lo tunl0                               | false
            etc/systemd/network/a.network           | [Match];Name=tunl01;#Name=tunl0                      | false
            etc/systemd/network/a.network           | [Match];Name=tunl0;[Link];Unmanaged=yes              | false
            etc/systemd/network/a.network.old       | [Match];Name=tunl0                                   | false
            etc/NetworkManager/system-connections/a | [connection];interface-name=tunl0                    | true
            run/NetworkManager/system-connections/a | [match];interface-name=tunl0                         | true
            run/NetworkManager/system-connections/a | [match];interface-name=t*;[.nmmeta];nm-generated=true | false
            etc/sysconfig/network-scripts/ifcfg-a   | DEVICE="tunl0"                                       | true
            etc/network/interfaces                  | iface tunl0 inet static                              | true
            etc/network/interfaces.d/a              | iface eth0 inet dhcp; up ip link set tunl0 up        | true
            etc/network/interfaces                  | source interfaces.d/*;# auto tunl0; up [ -e x ]      | false
            """)
    void onlyAFileThatNamesTheTunnelOwnsIt(String name, String lines, boolean owns) throws Exception {
        Path file = write(name, lines);
        assertThat(ManagerFiles.naming("tunl0", root)).isEqualTo(owns ? List.of(file) : List.of());
    }

    @Test
    void dropInCanKeepTheConfiguration() throws Exception {
        write("run/systemd/network/10-netplan.network", "[Match];Name=tunl0");
        write("etc/systemd/network/10-netplan.network.d/keep.conf", "[Network];KeepConfiguration=yes");
        assertThat(ManagerFiles.managing("tunl0", root)).isEmpty();
    }

    @Test
    void theFirstMatchCounts() throws Exception {
        Path all = write("lib/systemd/network/10-all.network", "[Match];Name=*");
        write("lib/systemd/network/05-wifi.network", "[Match];Type=wlan");
        assertThat(ManagerFiles.managing("tunl0", root)).contains(all);
        write("etc/systemd/network/00-onlink.network", "[Match];Name=tunl0;[Link];Unmanaged=yes");
        assertThat(ManagerFiles.managing("tunl0", root)).isEmpty();
        assertThat(ManagerFiles.managing("br0", root)).contains(all);
        // A systemd-networkd file in /etc masks the file of the same name in /lib.
        write("etc/systemd/network/10-all.network", "");
        assertThat(ManagerFiles.managing("br0", root)).isEmpty();
    }
}
