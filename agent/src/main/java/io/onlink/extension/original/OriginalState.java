package io.onlink.extension.original;

import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Family;
import io.onlink.core.state.NotesFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps notes on what agents have changed on this host, in the state file {@code before}. The first noted value of
 * a sysctl is the original one, so later runs of the agent do not overwrite it.
 *
 * <pre>
 * here = BOOT_ID net:[INODE]           the notes are valid for this boot and network namespace only
 * sysctl net/ipv4/ip_forward = 0       original value of a sysctl
 * made mybr0 = 7                       index of a link that an agent has created
 * address tunl0 10.42.1.0/32 = ours    an address that an agent has added, for kernels that do not record it
 * </pre>
 *
 * <p>Files of commit ed694e4 also have {@code link} and {@code index} notes, which are ignored. Thread-safe.
 */
public final class OriginalState implements Notes {
    private static final String HERE = "here";
    private static final String SYSCTL = "sysctl net/ipv4/";

    /**
     * Matches the sysctls that any release changes, named as in {@link ProcFiles#read}. Notes on other sysctls are
     * ignored, because the agent writes the notes, but root restores them.
     */
    private static final String KNOWN = "ip_forward|(\\.\\./ipv6/)?conf/(?!\\.\\.?/)[^/\\p{Cc}]+/"
            + "(forwarding|rp_filter|route_localnet|accept_redirects|send_redirects|accept_ra)";

    private static final Logger LOG = LoggerFactory.getLogger(OriginalState.class);

    private final StateDirectory state;
    private final String here;
    private final Map<String, String> notes = new LinkedHashMap<>();

    private OriginalState(StateDirectory state, String here) {
        this.state = state;
        this.here = here;
    }

    /** Reads the notes in the state directory at this path. */
    public static OriginalState in(Path stateDirectory) {
        return in(StateDirectory.of(stateDirectory));
    }

    /** Reads the notes in {@code state}. Notes of another boot or network namespace are ignored. */
    public static OriginalState in(StateDirectory state) {
        String here = "";
        try {
            here = ProcFiles.here();
        } catch (IOException e) {
            LOG.warn(
                    "cannot identify this boot and network namespace: {}; 'onlink cleanup' will restore no settings",
                    IoErrors.text(e));
        }
        OriginalState original = new OriginalState(state, here);
        Map<String, String> found = NotesFile.read(state.path());
        if (!here.isEmpty() && here.equals(found.remove(HERE))) {
            original.notes.putAll(found);
        }
        return original;
    }

    public synchronized boolean isEmpty() {
        return notes.isEmpty();
    }

    /** Returns whether an agent has created the link that has this name and index. */
    public synchronized boolean hasMade(String link, OptionalInt index) {
        return index.isPresent() && Integer.toString(index.getAsInt()).equals(notes.get("made " + link));
    }

    /** Returns whether agents have run without creating {@code link}, by the last notes, even of an earlier boot. */
    public static boolean hasFound(Path stateDirectory, String link) {
        Map<String, String> latest = NotesFile.read(stateDirectory);
        return !latest.isEmpty() && !latest.containsKey("made " + link);
    }

    /** Notes that an agent has created a link. Replaces the note of an earlier link with that name. */
    public synchronized void noteMade(String link, int index) {
        put("made " + link, Integer.toString(index));
    }

    /** Returns {@code link} with Onlink's addresses marked by the notes. Kernels before 5.18 store no such mark. */
    synchronized Link withOwners(Link link) {
        List<Link.Address> addresses = link.allAddresses()
                .map(address -> isNoted(link, address) ? Link.Address.ours(address.ip(), address.length()) : address)
                .toList();
        return link.withAddresses(addresses);
    }

    /**
     * Returns whether the notes show {@code address} as Onlink's. They also override the kernel's mark for an IPv6
     * address of Onlink's bridge, because Docker writes that address again, which erases the mark.
     */
    private boolean isNoted(Link link, Link.Address address) {
        boolean noted = notes.containsKey(address(link.name(), address));
        return address.maker() == Link.Maker.UNKNOWN
                ? noted || link.tunnel().device().isPresent()
                : noted && address.ip().family() == Family.IPV6 && notes.containsKey("made " + link.name());
    }

    private static String address(String link, Link.Address address) {
        return "address " + link + " " + address;
    }

    /** Notes that an agent adds an address. */
    public synchronized void noteAddress(String link, Link.Address address) {
        put(address(link, address), "ours");
    }

    synchronized void forgetAddress(String link, Link.Address address) {
        forget(address(link, address));
    }

    @Override
    public synchronized boolean hasChanged(String name) {
        return notes.containsKey(SYSCTL + name);
    }

    @Override
    public synchronized void noteSysctl(String name, int value) {
        if (!notes.containsKey(SYSCTL + name)) {
            put(SYSCTL + name, Integer.toString(value));
        }
    }

    /**
     * Returns the original values of sysctls below {@code net/ipv4}. {@code ip_forward} comes first, because writing it
     * changes the others.
     */
    public synchronized Map<String, Integer> sysctls() {
        Map<String, Integer> sysctls = new TreeMap<>(Comparator.comparing((String name) -> !name.equals("ip_forward"))
                .thenComparing(Comparator.naturalOrder()));
        notes.forEach((name, value) -> {
            if (name.matches(SYSCTL + "(" + KNOWN + ")") && value.matches("[0-9]{1,9}")) {
                sysctls.put(name.substring(SYSCTL.length()), Integer.parseInt(value));
            }
        });
        return sysctls;
    }

    public synchronized void forgetSysctl(String name) {
        forget(SYSCTL + name);
    }

    private void put(String key, String value) {
        if (!value.equals(notes.put(key, value))) {
            write();
        }
    }

    private void forget(String key) {
        if (notes.remove(key) != null) {
            write();
        }
    }

    /** Removes all notes. */
    public synchronized void forget() {
        notes.clear();
        write();
    }

    private void write() {
        if (notes.isEmpty()) {
            NotesFile.delete(state);
            return;
        }
        Map<String, String> all = new LinkedHashMap<>();
        all.put(HERE, here);
        all.putAll(notes);
        NotesFile.write(state, all);
    }
}
