package dev.corrosion.spring.autoconfigure;

import dev.corrosion.client.protocol.SessionCodec;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ReflectionUtils;

/**
 * Runtime hints for native images: the schema files in their default location, the version of the build, the service
 * provider that {@code Corrosion.open} loads, the messages to an agent, two fields of Spring, some members of jOOQ, and the JDBC interfaces for which connections create proxies. Libraries
 * provide their own hints. Types to which rows are mapped are registered for listeners; for the template, register them
 * with {@code @RegisterReflectionForBinding}.
 */
final class CorrosionRuntimeHints implements RuntimeHintsRegistrar {

    private static final List<Class<?>> PROXY_INTERFACES = List.of(
            Connection.class,
            Statement.class,
            PreparedStatement.class,
            ResultSet.class,
            ResultSetMetaData.class,
            ParameterMetaData.class,
            DatabaseMetaData.class);

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources()
                .registerPattern("corrosion/schema/*.sql")
                .registerPattern("META-INF/services/dev.corrosion.*")
                .registerPattern("dev/corrosion/feature/build.properties");
        for (Class<?> type : SessionCodec.records()) {
            hints.reflection()
                    .registerType(
                            type, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS, MemberCategory.INVOKE_DECLARED_METHODS);
        }
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader,
                        "org.springframework.transaction.support.TransactionSynchronizationManager",
                        type -> type.withField("synchronizations"))
                .registerTypeIfPresent(
                        classLoader,
                        "org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter",
                        type -> type.withField("taskExecutor"))
                .registerTypeIfPresent(
                        classLoader, "org.jooq.impl.DefaultExecuteContext", MemberCategory.INVOKE_PUBLIC_METHODS)
                .registerTypeIfPresent(classLoader, "org.jooq.Constants", type -> type.withField("MINOR_VERSION"));
        for (Class<?> type : PROXY_INTERFACES) {
            hints.proxies().registerJdkProxy(type);
            ReflectionUtils.doWithMethods(
                    type, method -> hints.reflection().registerMethod(method, ExecutableMode.INVOKE));
        }
    }
}
