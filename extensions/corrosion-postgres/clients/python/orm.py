"""Uses dates, decimals and locks through SQLAlchemy. Ends with an error if an answer is wrong."""

import sys
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal

import sqlalchemy as sa
from sqlalchemy.orm import DeclarativeBase, Session

engine = sa.create_engine(
    sys.argv[1].replace("postgresql:", "postgresql+psycopg:"), connect_args={"options": "-c timezone=Europe/Berlin"}
)


class Base(DeclarativeBase):
    pass


class Account(Base):
    __table__ = sa.Table("account", Base.metadata, autoload_with=engine)


def fails(state, statement):
    try:
        with engine.begin() as connection:
            connection.execute(statement)
    except sa.exc.DBAPIError as e:
        assert e.orig.sqlstate == state, e
    else:
        raise AssertionError(f"{statement} did not fail")


def visit(_):
    with Session(engine) as session, session.begin():
        session.get(Account, 1, with_for_update=True).visits += 1


def locks(session):
    session.add(Account(id=1))
    session.commit()
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(visit, range(200)))
    visits = session.get(Account, 1, with_for_update=True).visits
    assert visits == 200, visits
    fails("55P03", sa.select(Account).with_for_update(nowait=True))
    session.commit()


def dates(session):
    values = {
        "born": date(2024, 2, 29),
        "alarm": time(6, 30),
        "seen": datetime(2024, 3, 31, 2, 30, 0, 123456),
        "created": datetime(2024, 6, 1, 23, tzinfo=timezone.utc),
    }
    session.add(Account(id=2, **values))
    session.commit()
    account = session.scalars(sa.select(Account).filter_by(**values)).one()
    assert {name: getattr(account, name) for name in values} == values, vars(account)
    day = session.scalar(sa.select(sa.cast(Account.created, sa.Date)).filter_by(id=2))
    assert day == date(2024, 6, 2), day
    old = sa.delete(Account).where(Account.created < sa.func.now() - timedelta(minutes=30))
    deleted = session.scalars(old.returning(Account.id)).all()
    assert deleted == [2], deleted
    session.commit()


def declared_sizes(session):
    account = session.get(Account, 1)
    account.balance = Decimal("19.99") * Decimal("1.19")
    session.commit()
    assert account.balance == Decimal("23.79"), account.balance
    fails("22001", sa.update(Account).values(code="12345678"))


for check in (locks, dates, declared_sizes):
    with Session(engine) as opened:
        check(opened)
print(f"SQLAlchemy {sa.__version__}: all answers are right")
