package io.onlink.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivilegesTest {
    @ParameterizedTest
    @CsvSource({
        "false, false, false, run it as root",
        "true, false, false, --cap-add NET_ADMIN",
        "true, true, true, unprivileged container",
        "false, true, false, SELinux"
    })
    void refusalNamesWhatIsReallyMissing(boolean root, boolean netAdmin, boolean userNamespace, String cause) {
        assertThat(new Privileges(root, netAdmin, userNamespace).networkDenied())
                .contains(cause);
    }

    @Test
    void rootIsNotToldToBeRoot() {
        Privileges root = new Privileges(true, false, false);
        assertThat(root.networkDenied() + root.commandDenied() + root.fileDenied())
                .doesNotContain("as root");
    }
}
