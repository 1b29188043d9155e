package org.fulcrum.startup;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/**
 * Converts picocli's classes in a jar from the format of Java 5 to that of Java 7, which has stack maps. The startup
 * cache of JDK 25 leaves out classes without stack maps, and loading them took half of the time of a command.
 *
 * <p>The build of the runtime runs this source file directly, so the file may use only the JDK.
 */
public final class PicocliUpgrade {
    private static final ClassFileVersion VERSION = ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0);

    private PicocliUpgrade() {}

    /** Expects the path of the jar, and changes the jar in place. */
    public static void main(String[] args) throws IOException {
        Path path = Path.of(args[0]);
        try (FileSystem jar = FileSystems.newFileSystem(path);
                URLClassLoader classes =
                        new URLClassLoader(new URL[] {path.toUri().toURL()});
                var files = Files.newDirectoryStream(jar.getPath("picocli"), "*.class")) {
            ClassFile format = ClassFile.of(
                    ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                    ClassFile.ClassHierarchyResolverOption.of(
                            ClassHierarchyResolver.ofResourceParsing(classes).cached()));
            for (Path file : files) {
                upgrade(file, format);
            }
        }
    }

    private static void upgrade(Path file, ClassFile format) throws IOException {
        var original = format.parse(file);
        if (original.majorVersion() < VERSION.majorVersion()) {
            ClassTransform rewrite = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                    .andThen((builder, part) -> builder.with(part instanceof ClassFileVersion ? VERSION : part));
            FileTime time = Files.getLastModifiedTime(file);
            Files.write(file, format.transformClass(original, rewrite));
            Files.setLastModifiedTime(file, time);
        }
    }
}
