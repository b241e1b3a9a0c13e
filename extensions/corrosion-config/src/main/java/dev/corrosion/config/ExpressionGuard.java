package dev.corrosion.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.PlaceholderConfigurerSupport;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.SpelParserConfiguration;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.OpMinus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.StringValueResolver;

/**
 * Keeps values from the table from adding code to an application's own expression. Spring inserts the text of a placeholder before it
 * parses {@code #{'${hosts}'.split(',')}}, so a quotation mark in the value would end the string, and the rest would run.
 */
final class ExpressionGuard implements BeanFactoryPostProcessor, StringValueResolver {

    /** Has no limit of length, since the application may have raised its own. */
    private static final SpelExpressionParser PARSER =
            new SpelExpressionParser(new SpelParserConfiguration(null, null, false, false, 0, Integer.MAX_VALUE));

    private final ConfigurableEnvironment environment;

    ExpressionGuard(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** Runs before Spring's configurer adds its resolver, so that this one sees the placeholders. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        RowValues.check(environment); // again, now with the sources of @PropertySource
        if (!RowValues.allowsExpressions(environment)) {
            beans.addEmbeddedValueResolver(this);
            if (beans.getBeanNamesForType(PlaceholderConfigurerSupport.class, true, false).length == 0) {
                beans.addEmbeddedValueResolver(
                        environment::resolvePlaceholders); // as Spring does if there is no resolver
            }
        }
    }

    /** Returns the text unchanged, unless its code differs from what it is with a number in place of each value from the table. */
    @Override
    public String resolveStringValue(String text) {
        if (!text.contains("${")) {
            return text;
        }
        Set<String> keys = new TreeSet<>();
        String actual;
        String neutral;
        try {
            actual = environment.resolvePlaceholders(text);
            if (!actual.contains("#{")) {
                return text;
            }
            neutral = Placeholders.replace(text, key -> withoutRows(key, keys));
        } catch (PlaceholderResolutionException e) {
            return text; // Spring's resolver reports it
        }
        if (!keys.isEmpty() && !code(actual).equals(code(neutral))) {
            throw RowValues.expression(keys);
        }
        return text;
    }

    private @Nullable String withoutRows(String key, Set<String> keysOfRows) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.from(environment.getPropertySources())) {
            String value = Placeholders.valueIn(source, key);
            if (value != null && ImportedSource.isFromTable(source.getUnderlyingSource())) {
                keysOfRows.add(key);
                return "0";
            } else if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** Returns the kinds of all parts of the expressions in a text that are not data; nothing if the text is malformed. */
    private static List<Class<?>> code(String text) {
        List<Class<?>> kinds = new ArrayList<>();
        try {
            Expression parsed = PARSER.parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
            for (Expression part : parsed instanceof CompositeStringExpression all
                    ? all.getExpressions()
                    : new Expression[] {parsed}) {
                if (part instanceof SpelExpression expression) {
                    collect(expression.getAST(), kinds);
                }
            }
        } catch (ExpressionException e) {
            return List.of();
        }
        return kinds;
    }

    private static void collect(SpelNode node, List<Class<?>> kinds) {
        if (!(node instanceof Literal
                || node instanceof InlineList
                || node instanceof InlineMap
                || (node instanceof OpMinus && node.getChildCount() == 1))) {
            kinds.add(node.getClass());
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            boolean isKey = node instanceof InlineMap && i % 2 == 0;
            if (!(isKey && node.getChild(i) instanceof PropertyOrFieldReference)) {
                collect(node.getChild(i), kinds);
            }
        }
    }
}
