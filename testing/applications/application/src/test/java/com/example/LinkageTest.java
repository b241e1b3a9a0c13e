package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Every class, method and field that Corrosion refers to exists in the libraries that this version of Spring Boot
 * manages, including those on paths that no test takes. Optional libraries that the application lacks are left out.
 */
class LinkageTest {

    // Tags of the constant pool
    private static final int CLASS = 7;
    private static final Set<Integer> MEMBER = Set.of(9, 10, 11);

    private final ClassLoader loader = getClass().getClassLoader();
    private final PathMatchingResourcePatternResolver resources = new PathMatchingResourcePatternResolver(loader);
    private final Map<String, Set<String>> members = new HashMap<>();

    @Test
    void everyReferenceResolves() throws IOException {
        Resource[] classes = resources.getResources("classpath*:dev/corrosion/**/*.class");
        Set<String> missing = new TreeSet<>();
        for (Resource resource : classes) {
            check(new ClassReader(resource.getContentAsByteArray()), missing);
        }
        // This class is only used if Spring Data has upserts.
        missing.removeIf(text -> text.matches(".*/CorrosionJdbcDialect needs .*UpsertRenderContext"));
        // The caller does without this method.
        missing.removeIf(text -> text.endsWith("/FilterParser needs com/google/re2j/Pattern.programSize()I"));
        assertThat(classes).hasSizeGreaterThan(1000);
        assertThat(missing).isEmpty();
    }

    private void check(ClassReader type, Set<String> missing) throws IOException {
        char[] buffer = new char[type.getMaxStringLength()];
        for (int item = 1; item < type.getItemCount(); item++) {
            int offset = type.getItem(item);
            int tag = offset == 0 ? 0 : type.readByte(offset - 1);
            if (tag == CLASS) {
                String name = type.readUTF8(offset, buffer);
                if (isOfLibrary(name) && members(name).isEmpty() && hasPackageOf(name)) {
                    missing.add(type.getClassName() + " needs " + name);
                }
            } else if (MEMBER.contains(tag)) {
                String owner = type.readClass(offset, buffer);
                int signature = type.getItem(type.readUnsignedShort(offset + 2));
                String member = type.readUTF8(signature, buffer) + type.readUTF8(signature + 2, buffer);
                if (isOfLibrary(owner) && !members(owner).isEmpty() && !members(owner).contains(member)) {
                    missing.add(type.getClassName() + " needs " + owner + "." + member);
                }
            }
        }
    }

    private static boolean isOfLibrary(String name) {
        return !name.startsWith("[") && !name.startsWith("java/") && !name.startsWith("dev/corrosion/");
    }

    private boolean hasPackageOf(String name) throws IOException {
        return resources.getResources("classpath*:" + name.substring(0, name.lastIndexOf('/')) + "/*.class").length > 0;
    }

    /** Returns the names and descriptors of own and inherited members; nothing if the class is absent. */
    private Set<String> members(String name) throws IOException {
        if (members.containsKey(name)) {
            return members.get(name);
        }
        Set<String> all = new HashSet<>();
        members.put(name, all);
        try (InputStream bytes = loader.getResourceAsStream(name + ".class")) {
            if (bytes != null) {
                ClassReader type = new ClassReader(bytes);
                for (String parent : type.getInterfaces()) {
                    all.addAll(members(parent));
                }
                if (type.getSuperName() != null) {
                    all.addAll(members(type.getSuperName()));
                }
                all.removeIf(member -> member.startsWith("<init>"));
                type.accept(collector(all), ClassReader.SKIP_CODE);
            }
        }
        return all;
    }

    private static ClassVisitor collector(Set<String> all) {
        return new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
                all.add(name + descriptor);
                return null;
            }

            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                all.add(name + descriptor);
                return null;
            }
        };
    }
}
