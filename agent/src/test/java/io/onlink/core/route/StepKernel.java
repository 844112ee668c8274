package io.onlink.core.route;

import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.List;

/** A kernel that reports after each single change. */
record StepKernel(Kernel kernel, Runnable changed) implements Kernel {
    @Override
    public Dump dump() throws KernelException {
        return kernel.dump();
    }

    @Override
    public List<Failure> apply(List<Change> changes) throws KernelException {
        List<Failure> failures = new ArrayList<>();
        for (Change change : changes) {
            failures.addAll(kernel.apply(List.of(change)));
            changed.run();
        }
        return failures;
    }

    @Override
    public void close() {
        kernel.close();
    }
}
