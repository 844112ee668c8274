package io.onlink.linux.netlink;

import io.onlink.base.error.Privileges;
import java.util.Map;

/** Error numbers ({@code asm-generic/errno-base.h}, {@code asm-generic/errno.h}) with explanations for operators. */
public final class Errno {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int ESRCH = 3;
    public static final int EINTR = 4;
    public static final int EIO = 5;
    public static final int EBADF = 9;
    public static final int EAGAIN = 11;
    public static final int EACCES = 13;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int ENODEV = 19;
    public static final int EINVAL = 22;
    public static final int EROFS = 30;
    public static final int ETIME = 62;
    public static final int EMSGSIZE = 90;
    public static final int EOPNOTSUPP = 95;
    public static final int EADDRINUSE = 98;
    public static final int EADDRNOTAVAIL = 99;
    public static final int ENETUNREACH = 101;
    public static final int ENOBUFS = 105;
    public static final int ECONNREFUSED = 111;
    public static final int EHOSTUNREACH = 113;

    private static final Map<Integer, String> NAMES = Map.ofEntries(
            Map.entry(EPERM, "EPERM not permitted"),
            Map.entry(ENOENT, "ENOENT no such object"),
            Map.entry(ESRCH, "ESRCH no such entry"),
            Map.entry(EINTR, "EINTR interrupted by a signal"),
            Map.entry(EIO, "EIO input or output error"),
            Map.entry(EAGAIN, "EAGAIN the kernel did not answer in time"),
            Map.entry(12, "ENOMEM the kernel is out of memory"),
            Map.entry(EACCES, "EACCES permission denied"),
            Map.entry(EBUSY, "EBUSY the object is in use"),
            Map.entry(EEXIST, "EEXIST a conflicting object exists"),
            Map.entry(ENODEV, "ENODEV no such link"),
            Map.entry(EINVAL, "EINVAL the kernel does not accept this request"),
            Map.entry(23, "ENFILE the system has too many open files"),
            Map.entry(24, "EMFILE the agent has too many open files; raise its LimitNOFILE"),
            Map.entry(28, "ENOSPC no space left"),
            Map.entry(EROFS, "EROFS the file system is read-only; in a container, run this command on the host"),
            Map.entry(34, "ERANGE a value is out of range"),
            Map.entry(EMSGSIZE, "EMSGSIZE the message is too long"),
            Map.entry(93, "EPROTONOSUPPORT the kernel lacks this protocol"),
            Map.entry(EOPNOTSUPP, "EOPNOTSUPP not supported by this kernel"),
            Map.entry(97, "EAFNOSUPPORT the kernel lacks this address family, or a sandbox forbids it"),
            Map.entry(EADDRINUSE, "EADDRINUSE the address is already in use"),
            Map.entry(EADDRNOTAVAIL, "EADDRNOTAVAIL no such address on the link"),
            Map.entry(100, "ENETDOWN the link is down; set it up"),
            Map.entry(ENETUNREACH, "ENETUNREACH the network is unreachable"),
            Map.entry(ENOBUFS, "ENOBUFS no buffer space is left"),
            Map.entry(110, "ETIMEDOUT timed out"),
            Map.entry(ECONNREFUSED, "ECONNREFUSED connection refused"),
            Map.entry(EHOSTUNREACH, "EHOSTUNREACH the host is unreachable"));

    private Errno() {}

    /** The symbolic name, such as EEXIST; {@code errno 77} for a number that is not listed. */
    public static String name(int errno) {
        String entry = NAMES.get(errno);
        return entry == null ? "errno " + errno : entry.substring(0, entry.indexOf(' '));
    }

    /** A short explanation, followed by what to do about it if that is known. */
    static String meaning(int errno) {
        if (errno == EPERM) {
            return Privileges.read().networkDenied();
        }
        String entry = NAMES.get(errno);
        return entry == null ? "the kernel rejected the request" : entry.substring(entry.indexOf(' ') + 1);
    }
}
