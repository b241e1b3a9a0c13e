package dev.corrosion.spring.autoconfigure;

import dev.corrosion.spring.CorrosionJson;
import java.lang.reflect.Type;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** {@link CorrosionJson} based on Jackson 3. */
final class JacksonJson implements CorrosionJson {

    private static final String KOTLIN_MODULE = "tools.jackson.module.kotlin.KotlinModule";

    private final JsonMapper mapper;

    JacksonJson(JsonMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the mapper for an application without one, with Jackson's module for Kotlin if that is present. */
    static JsonMapper defaultMapper() {
        ClassLoader loader = JsonMapper.class.getClassLoader();
        if (!ClassUtils.isPresent(KOTLIN_MODULE, loader)) {
            return JsonMapper.shared();
        }
        return JsonMapper.builder()
                .addModules(JsonMapper.Builder.findModules(loader).stream()
                        .filter(module -> module.getClass().getName().equals(KOTLIN_MODULE))
                        .toList())
                .build();
    }

    @Override
    public String write(Object value) {
        return mapper.writeValueAsString(value);
    }

    @Override
    public Object read(String json, Type type) {
        return mapper.readValue(json, mapper.constructType(type));
    }
}
