import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes {@code META-INF/INDEX.LIST}, which lists the directories of each jar (JAR File Specification, "JAR Index"). Without
 * it, Java 17 opens all jars when a library looks for an optional class. Later versions ignore it.
 *
 * <p>usage: {@code java JarIndex.java CLASSES CLASS_PATH}
 */
public final class JarIndex {
    public static void main(String[] args) throws IOException {
        StringBuilder index = new StringBuilder("JarIndex-Version: 1.0\n");
        for (String library : args[1].split(File.pathSeparator, -1)) {
            if (library.endsWith(".jar")) {
                try (ZipFile jar = new ZipFile(library)) {
                    Stream<String> files =
                            jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName);
                    index.append("\n" + Path.of(library).getFileName() + "\n");
                    index.append(files.map(JarIndex::directory)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining("\n", "", "\n")));
                }
            }
        }
        Files.writeString(Path.of(args[0], "META-INF", "INDEX.LIST"), index);
    }

    /** A file at the top is listed itself. */
    private static String directory(String file) {
        return file.contains("/") ? file.substring(0, file.lastIndexOf('/')) : file;
    }
}
