package io.onlink.base.http;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON value. What is missing, or has another type than expected, reads as empty. */
public record Tree(@Nullable Object value) {
    public static final Tree NONE = new Tree(null);

    /** {@link #NONE} if the bytes are no JSON, as in the error page of a load balancer. */
    public static Tree parse(byte[] json) {
        try {
            return new Tree(JSON.std.anyFrom(json));
        } catch (IOException e) {
            return NONE;
        }
    }

    public Tree at(String... names) {
        Object found = value;
        for (String name : names) {
            found = found instanceof Map<?, ?> object ? object.get(name) : null;
        }
        return new Tree(found);
    }

    public String text(String... names) {
        return at(names).value instanceof String text ? text : "";
    }

    public List<Tree> list(String... names) {
        return at(names).value instanceof List<?> list
                ? list.stream().map(Tree::new).toList()
                : List.of();
    }

    public boolean isTrue(String... names) {
        return at(names).value instanceof Boolean flag && flag;
    }
}
