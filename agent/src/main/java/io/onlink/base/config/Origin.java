package io.onlink.base.config;

import java.nio.file.Path;

/**
 * Where the value of a setting comes from.
 *
 * @param kind what code decides by
 * @param text what people read, such as {@code flag --mtu} or {@code /etc/onlink/onlink.yaml line 7}
 */
public record Origin(Kind kind, String text) {
    public enum Kind {
        FLAG,
        VARIABLE,
        /** A variable in the service's environment file, which takes effect at the next start. */
        SERVICE_VARIABLE,
        FILE,
        DEFAULT,
        /** A value of {@code onlink set --all}, which takes the place of the default. */
        MESH,
        /** A value that stands in for a missing one, so that the other settings can be checked. */
        EXAMPLE
    }

    static final Origin DEFAULT = new Origin(Kind.DEFAULT, "default");
    static final Origin EXAMPLE = new Origin(Kind.EXAMPLE, "example");

    public static Origin flag(String name) {
        return new Origin(Kind.FLAG, "flag " + name);
    }

    public static Origin variable(String name) {
        return new Origin(Kind.VARIABLE, "environment " + name);
    }

    public static Origin serviceVariable(String name, Path file) {
        return new Origin(Kind.SERVICE_VARIABLE, variable(name) + " in " + file);
    }

    public static Origin mesh(String text) {
        return new Origin(Kind.MESH, text);
    }

    static Origin file(String place) {
        return new Origin(Kind.FILE, place);
    }

    /**
     * Parses the origin that a running agent reports for a setting without its default. The agent sends only the text,
     * and it may still run the last release, so the texts of flags and variables are a fixed format.
     */
    public static Origin parse(Setting setting, String text) {
        Origin flag = flag(setting.flag());
        Origin variable = variable(setting.variable());
        return text.equals(flag.text) ? flag : text.equals(variable.text) ? variable : file(text);
    }

    @Override
    public String toString() {
        return text;
    }
}
