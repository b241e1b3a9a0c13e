package dev.corrosion.spring.jpa;

import dev.corrosion.store.sqlite.routines.TimeKind;
import java.sql.Types;
import org.hibernate.ScrollMode;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.boot.model.TypeContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.DmlTargetColumnQualifierSupport;
import org.hibernate.dialect.NationalizationSupport;
import org.hibernate.dialect.NullOrdering;
import org.hibernate.dialect.identity.IdentityColumnSupport;
import org.hibernate.dialect.identity.IdentityColumnSupportImpl;
import org.hibernate.dialect.lock.internal.NoLockingSupport;
import org.hibernate.dialect.lock.spi.LockingSupport;
import org.hibernate.dialect.pagination.LimitHandler;
import org.hibernate.dialect.pagination.LimitOffsetLimitHandler;
import org.hibernate.dialect.unique.CreateTableUniqueDelegate;
import org.hibernate.dialect.unique.UniqueDelegate;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.exception.spi.TemplatedViolatedConstraintNameExtractor;
import org.hibernate.exception.spi.ViolatedConstraintNameExtractor;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.spi.RuntimeModelCreationContext;
import org.hibernate.query.sqm.TrimSpec;
import org.hibernate.query.sqm.mutation.internal.inline.InlineMutationStrategy;
import org.hibernate.query.sqm.mutation.spi.SqmMultiTableMutationStrategy;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.SqlAstTranslatorFactory;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.spi.StandardSqlAstTranslatorFactory;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.type.descriptor.jdbc.BlobJdbcType;
import org.hibernate.type.descriptor.jdbc.ClobJdbcType;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.hibernate.type.descriptor.jdbc.spi.JdbcTypeRegistry;

/** Hibernate's dialect for the DataSource of a node, with which a query gives what it gives on PostgreSQL. */
final class CorrosionDialect extends Dialect {

    CorrosionDialect(DialectResolutionInfo database) {
        super(database);
    }

    @Override
    public void initializeFunctionRegistry(FunctionContributions functions) {
        super.initializeFunctionRegistry(functions);
        new Functions(this, functions).register();
        TimeFunctions.register(this, functions);
    }

    @Override
    public SqlAstTranslatorFactory getSqlAstTranslatorFactory() {
        return new StandardSqlAstTranslatorFactory() {
            @Override
            protected <T extends JdbcOperation> SqlAstTranslator<T> buildTranslator(
                    SessionFactoryImplementor sessions, Statement statement) {
                return new ValueTranslator<>(sessions, statement);
            }
        };
    }

    @Override
    public void contributeTypes(TypeContributions contributions, ServiceRegistry services) {
        super.contributeTypes(contributions, services);
        JdbcTypeRegistry types = contributions.getTypeConfiguration().getJdbcTypeRegistry();
        types.addDescriptor(Types.BLOB, BlobJdbcType.PRIMITIVE_ARRAY_BINDING);
        types.addDescriptor(Types.CLOB, ClobJdbcType.STRING_BINDING);
    }

    /** Schema validation accepts a column that has this type. */
    @Override
    protected String columnType(int code) {
        return switch (code) {
            case Types.FLOAT -> "float";
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE -> "timestamp";
            case Types.TIME, Types.TIME_WITH_TIMEZONE -> "time";
            case Types.BINARY, Types.VARBINARY -> "blob";
            default -> super.columnType(code);
        };
    }

    /** Each floating-point number of SQLite is a double, whose digits a native query must not lose. */
    @Override
    public JdbcType resolveSqlTypeDescriptor(String name, int code, int precision, int scale, JdbcTypeRegistry types) {
        return super.resolveSqlTypeDescriptor(
                name, code == Types.REAL || code == Types.FLOAT ? Types.DOUBLE : code, precision, scale, types);
    }

    @Override
    public int getMaxVarbinaryLength() {
        return -1;
    }

    @Override
    public NationalizationSupport getNationalizationSupport() {
        return NationalizationSupport.IMPLICIT;
    }

    @Override
    public String currentTimestamp() {
        return TimeFunctions.NOW;
    }

    @Override
    public String currentLocalTimestamp() {
        return TimeFunctions.now(TimeKind.LOCAL);
    }

    @Override
    public String currentDate() {
        return TimeFunctions.now(TimeKind.DATE);
    }

    @Override
    public String currentTime() {
        return TimeFunctions.now(TimeKind.TIME);
    }

    /** The patterns of Hibernate are those of Java, with which a node formats. */
    @Override
    public void appendDatetimeFormat(SqlAppender sql, String format) {
        sql.appendSql(format.replace("'", "''"));
    }

    @Override
    public String trimPattern(TrimSpec ends, boolean whitespace) {
        String function =
                switch (ends) {
                    case LEADING -> "ltrim";
                    case TRAILING -> "rtrim";
                    case BOTH -> "trim";
                };
        return function + (whitespace ? "(?1)" : "(?1,?2)");
    }

    /** A transaction that may write has the only write lock of its node. */
    @Override
    public LockingSupport getLockingSupport() {
        return NoLockingSupport.NO_LOCKING_SUPPORT;
    }

    @Override
    public String getForUpdateString() {
        return "";
    }

    /** Selects the keys first, since the DataSource cannot create a temporary table for them. */
    @Override
    public SqmMultiTableMutationStrategy getFallbackSqmMutationStrategy(
            EntityMappingType entity, RuntimeModelCreationContext context) {
        return new InlineMutationStrategy(this);
    }

    @Override
    public IdentityColumnSupport getIdentityColumnSupport() {
        return new IdentityColumnSupportImpl() {
            @Override
            public boolean supportsIdentityColumns() {
                return true;
            }

            @Override
            public boolean hasDataTypeInIdentityColumn() {
                return false;
            }

            /** Only a key of exactly this type is generated. */
            @Override
            public String getIdentityColumnString(int type) {
                return "integer";
            }
        };
    }

    @Override
    public ViolatedConstraintNameExtractor getViolatedConstraintNameExtractor() {
        return new TemplatedViolatedConstraintNameExtractor(
                failure -> TemplatedViolatedConstraintNameExtractor.extractUsingTemplate(
                        "constraint failed: ", ")", String.valueOf(failure.getMessage())));
    }

    @Override
    public UniqueDelegate getUniqueDelegate() {
        return new CreateTableUniqueDelegate(this);
    }

    @Override
    public LimitHandler getLimitHandler() {
        return LimitOffsetLimitHandler.INSTANCE;
    }

    @Override
    public NullOrdering getNullOrdering() {
        return NullOrdering.SMALLEST;
    }

    @Override
    public ScrollMode defaultScrollMode() {
        return ScrollMode.FORWARD_ONLY;
    }

    @Override
    public DmlTargetColumnQualifierSupport getDmlTargetColumnQualifierSupport() {
        return DmlTargetColumnQualifierSupport.TABLE_ALIAS;
    }

    @Override
    @SuppressWarnings("deprecation") // Hibernate still calls it for an entity that has only a generated key
    public String getNoColumnsInsertString() {
        return "default values";
    }

    @Override
    public boolean canCreateSchema() {
        return false;
    }

    @Override
    public boolean hasAlterTable() {
        return false;
    }

    @Override
    public boolean dropConstraints() {
        return false;
    }

    @Override
    public boolean qualifyIndexName() {
        return false;
    }

    @Override
    public boolean supportsIfExistsBeforeTableName() {
        return true;
    }

    @Override
    public boolean supportsTupleDistinctCounts() {
        return false;
    }

    /** Otherwise a page of a query that fetches a collection is cut from all its rows in memory. */
    @Override
    public boolean supportsOffsetInSubquery() {
        return true;
    }

    @Override
    public boolean supportsWindowFunctions() {
        return true;
    }

    @Override
    public boolean supportsFilterClause() {
        return true;
    }

    @Override
    public boolean supportsRecursiveCTE() {
        return true;
    }

    @Override
    public boolean supportsSimpleQueryGrouping() {
        return false;
    }

    @Override
    public boolean supportsRowValueConstructorSyntaxInQuantifiedPredicates() {
        return false;
    }
}
