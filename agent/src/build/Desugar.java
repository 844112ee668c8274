import static org.objectweb.asm.Opcodes.*;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Copies a directory of classes, and replaces {@code invokedynamic} by plain code: lambdas, and {@code equals} and
 * {@code hashCode} of records. Otherwise the JVM generates that code at each start, which is a third of the start.
 * Stack traces show {@code $$Lambdas}.
 *
 * <p>usage: {@code java Desugar.java FROM TO}
 */
public final class Desugar {
    private static final Type OBJECT = Type.getType(Object.class);

    private final Map<String, ClassNode> classes = new TreeMap<>();

    public static void main(String[] args) throws IOException {
        Path from = Path.of(args[0]);
        Path to = Path.of(args[1]);
        Desugar all = new Desugar();
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.toString().endsWith(".class")) {
                    ClassNode type = new ClassNode();
                    new ClassReader(Files.readAllBytes(file)).accept(type, 0);
                    all.classes.put(type.name, type);
                } else {
                    write(to.resolve(from.relativize(file)), Files.readAllBytes(file));
                }
            }
        }
        List.copyOf(all.classes.values()).forEach(all::rewrite);
        for (ClassNode type : all.classes.values()) {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            write(to.resolve(type.name + ".class"), writer.toByteArray());
        }
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    private void rewrite(ClassNode type) {
        Map<String, Lambdas> byInterface = new LinkedHashMap<>();
        for (MethodNode method : List.copyOf(type.methods)) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (!(instruction instanceof InvokeDynamicInsnNode site)) {
                    continue;
                }
                if (site.bsm.getName().equals("metafactory")) {
                    Lambdas lambdas = byInterface.computeIfAbsent(
                            Type.getReturnType(site.desc) + site.name + site.bsmArgs[0],
                            key -> new Lambdas(type.name + "$$Lambdas" + byInterface.size()));
                    method.instructions.set(site, lambdas.add(site));
                } else if (site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods")
                        && !site.name.equals("toString")) {
                    type.methods.remove(method);
                    GeneratorAdapter code = method(type, method.access, method.name, method.desc);
                    List<Handle> fields = Stream.of(site.bsmArgs)
                            .skip(2)
                            .map(Handle.class::cast)
                            .toList();
                    if (site.name.equals("equals")) {
                        writeEquals(code, type.name, fields);
                    } else {
                        writeHashCode(code, fields);
                    }
                }
            }
        }
        // Members of one nest may call each other's private methods (JVMS section 5.4.4).
        ClassNode host = type.nestHostClass == null ? type : classes.get(type.nestHostClass);
        for (Lambdas lambdas : byInterface.values()) {
            ClassNode added = lambdas.toClass();
            added.visitNestHost(host.name);
            host.visitNestMember(added.name);
            classes.put(added.name, added);
        }
    }

    private static GeneratorAdapter method(ClassNode type, int access, String name, String descriptor) {
        return new GeneratorAdapter(access, new Method(name, descriptor), null, null, type);
    }

    /** Marks the target of a jump, at which the stack is empty and the locals are the method's arguments. */
    private static void target(GeneratorAdapter code, Label label) {
        code.mark(label);
        code.getDelegate().visitFrame(F_SAME, 0, null, 0, null);
    }

    /** Compares as {@link Record#equals} specifies: boxed numbers are equal exactly if {@code compare} gives 0. */
    private static void writeEquals(GeneratorAdapter code, String record, List<Handle> fields) {
        Label different = new Label();
        code.loadArg(0);
        code.visitTypeInsn(INSTANCEOF, record);
        code.visitJumpInsn(IFEQ, different);
        for (Handle field : fields) {
            code.loadThis();
            loadBoxed(code, field);
            code.loadArg(0);
            code.visitTypeInsn(CHECKCAST, record);
            loadBoxed(code, field);
            code.invokeStatic(
                    Type.getObjectType("java/util/Objects"), Method.getMethod("boolean equals(Object, Object)"));
            code.visitJumpInsn(IFEQ, different);
        }
        code.push(true);
        code.returnValue();
        target(code, different);
        code.push(false);
        code.returnValue();
    }

    private static void writeHashCode(GeneratorAdapter code, List<Handle> fields) {
        code.push(0);
        for (Handle field : fields) {
            code.push(31);
            code.visitInsn(IMUL);
            code.loadThis();
            loadBoxed(code, field);
            code.invokeStatic(Type.getObjectType("java/util/Objects"), Method.getMethod("int hashCode(Object)"));
            code.visitInsn(IADD);
        }
        code.returnValue();
    }

    private static void loadBoxed(GeneratorAdapter code, Handle field) {
        code.visitFieldInsn(GETFIELD, field.getOwner(), field.getName(), field.getDesc());
        code.valueOf(Type.getType(field.getDesc()));
    }

    /** The conversions of {@link java.lang.invoke.LambdaMetafactory}: cast, box, unbox and widen. */
    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (from.getSort() >= Type.ARRAY) {
            if (!from.equals(to)) {
                code.unbox(to);
            } // a cast, if the type is no primitive
        } else if (to.getSort() >= Type.ARRAY) {
            code.valueOf(from);
        } else {
            code.cast(from, to);
        }
    }

    /** One class for the lambdas of one caller and interface. An instance has a lambda's number and captured values. */
    private static final class Lambdas {
        private final Type self;
        private final List<InvokeDynamicInsnNode> sites = new ArrayList<>();

        Lambdas(String name) {
            self = Type.getObjectType(name);
        }

        /** Returns the call that replaces the site. */
        MethodInsnNode add(InvokeDynamicInsnNode site) {
            sites.add(site);
            return new MethodInsnNode(INVOKESTATIC, self.getInternalName(), "create" + (sites.size() - 1), site.desc);
        }

        ClassNode toClass() {
            InvokeDynamicInsnNode first = sites.get(0);
            ClassNode type = new ClassNode();
            type.visit(
                    V17,
                    ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC,
                    self.getInternalName(),
                    null,
                    OBJECT.getInternalName(),
                    new String[] {Type.getReturnType(first.desc).getInternalName()});
            int captured = sites.stream()
                    .mapToInt(site -> Type.getArgumentCount(site.desc))
                    .max()
                    .orElseThrow();
            Method constructor =
                    new Method("<init>", "(I" + OBJECT.getDescriptor().repeat(captured) + ")V");
            writeConstructor(type, constructor);

            GeneratorAdapter call = method(type, ACC_PUBLIC, first.name, first.bsmArgs[0].toString());
            Label[] cases = Stream.generate(Label::new).limit(sites.size()).toArray(Label[]::new);
            call.loadThis();
            call.getField(self, "field0", Type.INT_TYPE);
            call.visitTableSwitchInsn(0, cases.length - 1, cases[0], cases);
            for (int number = 0; number < cases.length; number++) {
                target(call, cases[number]);
                writeCall(call, sites.get(number));
                writeFactory(type, constructor, number);
            }
            return type;
        }

        private void writeConstructor(ClassNode type, Method constructor) {
            GeneratorAdapter code = method(type, 0, "<init>", constructor.getDescriptor());
            code.loadThis();
            code.invokeConstructor(OBJECT, new Method("<init>", "()V"));
            Type[] fields = constructor.getArgumentTypes();
            for (int i = 0; i < fields.length; i++) {
                type.visitField(ACC_PRIVATE | ACC_FINAL, "field" + i, fields[i].getDescriptor(), null, null);
                code.loadThis();
                code.loadArg(i);
                code.putField(self, "field" + i, fields[i]);
            }
            code.returnValue();
        }

        private void writeFactory(ClassNode type, Method constructor, int number) {
            GeneratorAdapter code = method(type, ACC_STATIC, "create" + number, sites.get(number).desc);
            code.newInstance(self);
            code.dup();
            code.push(number);
            Type[] values = code.getArgumentTypes();
            for (int i = 0; i < constructor.getArgumentTypes().length - 1; i++) {
                if (i < values.length) {
                    code.loadArg(i);
                    code.valueOf(values[i]);
                } else {
                    code.visitInsn(ACONST_NULL);
                }
            }
            code.invokeConstructor(self, constructor);
            code.returnValue();
        }

        private void writeCall(GeneratorAdapter code, InvokeDynamicInsnNode site) {
            Handle body = (Handle) site.bsmArgs[1];
            Type exact = (Type) site.bsmArgs[2];
            Type owner = Type.getObjectType(body.getOwner());
            Type result = Type.getReturnType(body.getDesc());
            List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(body.getDesc())));
            int opcode = switch (body.getTag()) {
                case H_INVOKESTATIC -> INVOKESTATIC;
                case H_INVOKEVIRTUAL -> INVOKEVIRTUAL;
                case H_INVOKEINTERFACE -> INVOKEINTERFACE;
                case H_NEWINVOKESPECIAL -> INVOKESPECIAL;
                default -> throw new IllegalArgumentException("cannot call " + body);
            };
            if (opcode == INVOKESPECIAL) {
                code.newInstance(owner);
                code.dup();
                result = owner;
            } else if (opcode != INVOKESTATIC) {
                parameters.add(0, owner);
            }
            Type[] captured = Type.getArgumentTypes(site.desc);
            for (int i = 0; i < captured.length; i++) {
                code.loadThis();
                code.getField(self, "field" + (i + 1), OBJECT);
                convert(code, OBJECT, captured[i]);
            }
            for (int i = 0; i < exact.getArgumentCount(); i++) {
                code.loadArg(i);
                convert(code, code.getArgumentTypes()[i], exact.getArgumentTypes()[i]);
                convert(code, exact.getArgumentTypes()[i], parameters.get(captured.length + i));
            }
            code.visitMethodInsn(opcode, body.getOwner(), body.getName(), body.getDesc(), body.isInterface());
            if (code.getReturnType().getSort() != Type.VOID) {
                convert(code, result, code.getReturnType());
            }
            code.returnValue();
        }
    }
}
