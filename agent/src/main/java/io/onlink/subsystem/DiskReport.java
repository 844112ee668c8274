package io.onlink.subsystem;

import io.onlink.state.AsyncFile;
import io.onlink.status.Code;
import io.onlink.status.NodeStatus;
import java.util.List;

/** Notes that the state directory cannot be written. */
public record DiskReport(List<AsyncFile<?>> files) implements Subsystem {
    @Override
    public void describe(NodeStatus.Builder to) {
        files.stream()
                .flatMap(file -> file.failure().stream())
                .findFirst()
                .ifPresent(text ->
                        to.problem(Code.STATE_DIR.note(text).advise("make room on that disk, or make it writable")));
    }
}
