package io.onlink.linux.bpf;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** This class reads and writes a map that eBPF programs share with the agent. One thread at a time may use it. */
public final class BpfMap {
    /** A definition has the first five fields of {@code union bpf_attr} for BPF_MAP_CREATE. */
    static final int DEFINITION_BYTES = 20;

    private static final int BPF_MAP_TYPE_PERCPU_HASH = 5;
    private static final int BPF_MAP_TYPE_PERCPU_ARRAY = 6;
    private static final Path POSSIBLE_CPUS = Path.of("/sys/devices/system/cpu/possible");

    final int fd;
    private final String name;
    private final LibC.Block request = new LibC.Block(3 * Long.BYTES);
    private final LibC.Block key;
    private final LibC.Block value;

    /** Creates the map in the kernel. The definition has the byte order of the host. */
    BpfMap(String name, ByteBuffer definition) throws KernelException {
        this.name = name;
        int type = definition.getInt(0);
        boolean perCpu = type == BPF_MAP_TYPE_PERCPU_HASH || type == BPF_MAP_TYPE_PERCPU_ARRAY;
        int valueBytes = (definition.getInt(8) + 7) & ~7;
        key = new LibC.Block(definition.getInt(4));
        value = new LibC.Block(valueBytes * (perCpu ? possibleCpus() : 1));
        LibC.Block creation = new LibC.Block(DEFINITION_BYTES);
        creation.buffer.put(0, definition, 0, DEFINITION_BYTES);
        fd = BpfCall.run(BpfCall.MAP_CREATE, creation);
        if (fd < 0) {
            throw NetlinkSocket.exception("create the eBPF map " + name, fd);
        }
    }

    /** The kernel writes one value for each processor that could be added. The file has ranges, such as 0-3,8-11. */
    private static int possibleCpus() throws KernelException {
        try {
            return Integer.parseInt(Files.readString(POSSIBLE_CPUS).strip().replaceFirst(".*[-,]", "")) + 1;
        } catch (IOException | NumberFormatException e) {
            throw new KernelException("cannot read the number of processors in " + POSSIBLE_CPUS, "");
        }
    }

    /** Sets the value of a key, in a map that has one value for all processors. */
    public void put(byte[] newKey, byte[] newValue) throws KernelException {
        key.buffer.put(0, newKey);
        value.buffer.put(0, newValue);
        run(BpfCall.MAP_UPDATE_ELEM, key.address, value.address);
    }

    /**
     * Returns the value of a key, in the byte order of the host. A map with a value for each processor gives all of
     * them, one after the other. The buffer is valid until the next call, and empty if the key is missing.
     */
    public ByteBuffer get(byte[] wanted) throws KernelException {
        key.buffer.put(0, wanted);
        boolean found = run(BpfCall.MAP_LOOKUP_ELEM, key.address, value.address);
        return value.buffer.slice(0, found ? value.buffer.capacity() : 0).order(ByteOrder.nativeOrder());
    }

    /** Deletes a key. A missing key is no error. */
    public void delete(byte[] unwanted) throws KernelException {
        key.buffer.put(0, unwanted);
        run(BpfCall.MAP_DELETE_ELEM, key.address, 0);
    }

    /** Returns all keys. The programs may add keys meanwhile, but must delete none. */
    public List<byte[]> keys() throws KernelException {
        List<byte[]> keys = new ArrayList<>();
        while (run(BpfCall.MAP_GET_NEXT_KEY, keys.isEmpty() ? 0 : key.address, key.address)) {
            byte[] next = new byte[key.buffer.capacity()];
            key.buffer.get(0, next);
            keys.add(next);
        }
        return keys;
    }

    /** Returns false if the key is missing. */
    private boolean run(int command, long keyAddress, long resultAddress) throws KernelException {
        request.buffer.putInt(0, fd).putLong(Long.BYTES, keyAddress).putLong(2 * Long.BYTES, resultAddress);
        int result = BpfCall.run(command, request, key, value);
        if (result < 0 && result != -Errno.ENOENT) {
            throw NetlinkSocket.exception("use the eBPF map " + name, result);
        }
        return result >= 0;
    }
}
