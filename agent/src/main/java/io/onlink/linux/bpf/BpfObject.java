package io.onlink.linux.bpf;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * This class loads an object file of clang into the kernel: all maps in its section {@code maps}, and a program for tc
 * from each section with code. It reads only files that ship with the agent, so it does not check them. The offsets
 * are those of 64-bit files in elf(5).
 */
public final class BpfObject implements AutoCloseable {
    private static final int E_SHOFF = 40;
    private static final int E_SHNUM = 60;
    private static final int E_SHSTRNDX = 62;
    private static final int SECTION_BYTES = 64;
    private static final int SH_OFFSET = 24;
    private static final int SH_SIZE = 32;
    private static final int SYMBOL_BYTES = 24;
    private static final int ST_SHNDX = 6;
    private static final int ST_VALUE = 8;
    private static final int RELOCATION_BYTES = 16;
    private static final int R_SYM = 12;

    // These values are from linux/bpf.h.
    private static final int BPF_PROG_TYPE_SCHED_CLS = 3;
    private static final int INSTRUCTION_BYTES = 8;
    private static final int SOURCE_IS_MAP_FD = 0x10;
    private static final int LOAD_REQUEST_BYTES = 64;
    private static final int PROG_NAME_AT = 48;

    /** With this level (BPF_LOG_STATS), the verifier logs its reason for a refusal, but not each instruction. */
    private static final int LOG_LEVEL = 4;

    private static final int LOG_BYTES = 64 * 1024;
    private static final String RELOCATIONS = ".rel";

    private final Map<String, BpfMap> maps = new HashMap<>();
    private final Map<String, Integer> programs = new HashMap<>();

    /**
     * Loads a little-endian object file. This needs the capabilities CAP_BPF and CAP_NET_ADMIN.
     *
     * @throws KernelException if the kernel refuses a map or a program; nothing stays loaded then
     */
    public BpfObject(byte[] file) throws KernelException {
        Map<String, ByteBuffer> sections = sections(ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN));
        try {
            Map<Integer, BpfMap> bySymbol = createMaps(sections);
            LibC.Block licence = BpfCall.copy(bytes(find(sections, "license")));
            LibC.Block log = new LibC.Block(LOG_BYTES);
            // Each program uses maps, so each has a section that lists the instructions with a map.
            for (Map.Entry<String, ByteBuffer> section : sections.entrySet()) {
                if (section.getKey().startsWith(RELOCATIONS)) {
                    String name = section.getKey().substring(RELOCATIONS.length());
                    programs.put(
                            name, load(name, link(find(sections, name), section.getValue(), bySymbol), licence, log));
                }
            }
        } catch (KernelException e) {
            close();
            throw e;
        }
    }

    /** Returns the sections by their names, in the order of their numbers. */
    private static Map<String, ByteBuffer> sections(ByteBuffer file) {
        int table = file.getInt(E_SHOFF);
        int names = file.getInt(table + file.getShort(E_SHSTRNDX) * SECTION_BYTES + SH_OFFSET);
        Map<String, ByteBuffer> sections = new LinkedHashMap<>();
        for (int at = table; at < table + file.getShort(E_SHNUM) * SECTION_BYTES; at += SECTION_BYTES) {
            ByteBuffer content = file.slice(file.getInt(at + SH_OFFSET), file.getInt(at + SH_SIZE));
            sections.put(text(file, names + file.getInt(at)), content.order(file.order()));
        }
        return sections;
    }

    /** Returns the new maps by the numbers of their symbols. */
    private Map<Integer, BpfMap> createMaps(Map<String, ByteBuffer> sections) throws KernelException {
        int mapSection = List.copyOf(sections.keySet()).indexOf("maps");
        ByteBuffer symbols = find(sections, ".symtab");
        Map<Integer, BpfMap> bySymbol = new HashMap<>();
        for (int at = 0; at < symbols.limit(); at += SYMBOL_BYTES) {
            if (symbols.getShort(at + ST_SHNDX) == mapSection) {
                String name = text(find(sections, ".strtab"), symbols.getInt(at));
                ByteBuffer definition =
                        find(sections, "maps").slice(symbols.getInt(at + ST_VALUE), BpfMap.DEFINITION_BYTES);
                BpfMap map = new BpfMap(name, definition.order(symbols.order()));
                maps.put(name, map);
                bySymbol.put(at / SYMBOL_BYTES, map);
            }
        }
        return bySymbol;
    }

    /** Returns a copy of the code in which each reference to a map is that map's file descriptor. */
    private static LibC.Block link(ByteBuffer code, ByteBuffer relocations, Map<Integer, BpfMap> bySymbol) {
        LibC.Block linked = BpfCall.copy(bytes(code));
        for (int at = 0; at < relocations.limit(); at += RELOCATION_BYTES) {
            // An instruction has an opcode, a byte with two registers, an offset, and a constant of 32 bits.
            int instruction = relocations.getInt(at);
            linked.buffer.put(instruction + 1, (byte) (code.get(instruction + 1) | SOURCE_IS_MAP_FD));
            linked.buffer.putInt(instruction + 4, find(bySymbol, relocations.getInt(at + R_SYM)).fd);
        }
        return linked;
    }

    private static int load(String name, LibC.Block code, LibC.Block licence, LibC.Block log) throws KernelException {
        LibC.Block request = new LibC.Block(LOAD_REQUEST_BYTES);
        request.buffer
                .putInt(BPF_PROG_TYPE_SCHED_CLS)
                .putInt(code.buffer.capacity() / INSTRUCTION_BYTES)
                .putLong(code.address)
                .putLong(licence.address)
                .putInt(LOG_LEVEL)
                .putInt(LOG_BYTES)
                .putLong(log.address)
                .put(PROG_NAME_AT, name.getBytes(StandardCharsets.US_ASCII));
        log.buffer.put(0, (byte) 0);
        int fd = BpfCall.run(BpfCall.PROG_LOAD, request, code, licence, log);
        if (fd >= 0) {
            return fd;
        }
        String reason = text(log.buffer, 0)
                .lines()
                .findFirst()
                .map(line -> " (" + line + ")")
                .orElse("");
        throw NetlinkSocket.exception("load the eBPF program " + name + reason, fd);
    }

    /** Returns the map that has this name in the C source. */
    public BpfMap map(String name) {
        return find(maps, name);
    }

    /** Returns the file descriptor of the program in the section with this name. */
    public int program(String section) {
        return find(programs, section);
    }

    private static <K, V> V find(Map<K, V> all, K key) {
        return Objects.requireNonNull(all.get(key), () -> "the object file lacks " + key);
    }

    private static byte[] bytes(ByteBuffer section) {
        byte[] bytes = new byte[section.limit()];
        section.get(0, bytes);
        return bytes;
    }

    private static String text(ByteBuffer bytes, int start) {
        int end = start;
        while (end < bytes.limit() && bytes.get(end) != 0) {
            end++;
        }
        return StandardCharsets.US_ASCII.decode(bytes.slice(start, end - start)).toString();
    }

    /** Closes the file descriptors. An attached program and its maps stay in the kernel until its filter is deleted. */
    @Override
    public void close() {
        programs.values().forEach(LibC::close);
        maps.values().forEach(map -> LibC.close(map.fd));
        programs.clear();
        maps.clear();
    }
}
