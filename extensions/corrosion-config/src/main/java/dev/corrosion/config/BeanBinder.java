package dev.corrosion.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/** Converts and validates values for one {@code @ConfigurationProperties} bean, with the rules of Spring Boot's own binding. */
final class BeanBinder {

    private static final boolean HAS_BEAN_VALIDATION =
            ClassUtils.isPresent("jakarta.validation.Validator", BeanBinder.class.getClassLoader());

    private final ConfigurableApplicationContext context;
    private final PropertiesBean bean;
    private final Iterable<ConfigurationPropertySource> names;
    private final Binder binder;

    BeanBinder(ConfigurableApplicationContext context, ConfigurableEnvironment environment, PropertiesBean bean) {
        this.context = context;
        this.bean = bean;
        // The configurer's sources also have the files that the application has given to it.
        MutablePropertySources sources = new MutablePropertySources(environment.getPropertySources());
        context.getBeanProvider(PropertySourcesPlaceholderConfigurer.class).ifUnique(configurer -> {
            PropertySource<?> local = configurer
                    .getAppliedPropertySources()
                    .get(PropertySourcesPlaceholderConfigurer.LOCAL_PROPERTIES_PROPERTY_SOURCE_NAME);
            if (local != null) {
                sources.addLast(local);
            }
        });
        this.names = ConfigurationPropertySources.from(sources);
        this.binder = new Binder(
                names,
                new PropertySourcesPlaceholdersResolver(sources),
                conversionServices(context.getBeanFactory()),
                context.getBeanFactory()::copyRegisteredEditorsTo,
                null,
                null);
    }

    private static List<ConversionService> conversionServices(ConfigurableListableBeanFactory beans) {
        FormattingConversionService converters = new FormattingConversionService();
        DefaultConversionService.addCollectionConverters(converters);
        List<ConversionService> services = new ArrayList<>();
        if (!ApplicationConversionService.addBeans(converters, beans, ConfigurationPropertiesBinding.VALUE)
                .isEmpty()) {
            services.add(converters);
        }
        Optional.ofNullable(beans.getConversionService()).ifPresent(services::add);
        services.add(ApplicationConversionService.getSharedInstance());
        return services;
    }

    /** Returns whether a source has a value for exactly this name, and not only for names below it. */
    boolean hasValue(ConfigurationPropertyName name) {
        return StreamSupport.stream(names.spliterator(), false)
                .anyMatch(source -> source.getConfigurationProperty(name) != null);
    }

    /** Returns null if no source has a value. */
    @Nullable Object bind(ConfigurationPropertyName name, Bindable<?> target) {
        BindHandler handler = BindHandler.DEFAULT;
        if (bean.annotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        if (!bean.annotation().ignoreUnknownFields()) {
            handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
        }
        for (ConfigurationPropertiesBindHandlerAdvisor advisor : context.getBeanProvider(
                        ConfigurationPropertiesBindHandlerAdvisor.class)
                .orderedStream()
                .toList()) {
            handler = advisor.apply(handler);
        }
        return binder.bind(name, target, handler).orElse(null);
    }

    /** Validates an instance of the bean's class, which is asked for only if the bean has a validator. */
    void validate(Supplier<@Nullable Object> instance) {
        String custom = EnableConfigurationProperties.VALIDATOR_BEAN_NAME;
        boolean hasConstraints =
                HAS_BEAN_VALIDATION && context.findAnnotationOnBean(bean.name(), Validated.class, false) != null;
        Object target = hasConstraints || context.containsBean(custom) || Validator.class.isAssignableFrom(bean.type())
                ? instance.get()
                : null;
        if (target == null) {
            return;
        }
        if (context.containsBean(custom)) {
            validate(target, context.getBean(custom, Validator.class));
        }
        if (hasConstraints) {
            BeanValidation.use(context, validator -> validate(target, validator));
        }
        if (target instanceof Validator self) {
            validate(target, self);
        }
    }

    /** Binds nothing, so that only Spring Boot's handler runs. Its exception names the property. */
    private void validate(Object target, Validator validator) {
        new Binder(new MapConfigurationPropertySource())
                .bind(bean.prefix(), Bindable.ofInstance(target), new ValidationBindHandler(validator));
    }

    /** A class of its own, which is loaded only if the application has Jakarta Validation. */
    private static final class BeanValidation {

        static void use(ApplicationContext context, Consumer<Validator> action) {
            try (LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean()) {
                validator.setApplicationContext(context);
                validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
                validator.afterPropertiesSet();
                action.accept(validator);
            }
        }
    }
}
