"""The checks by name."""

from collections.abc import Callable

from . import definitions, mysql_imports, odd_rows, orders, postgresql_imports, proofs, resumed_copies, rights, subscribers
from .site import Site

CHECKS: dict[str, Callable[[Site], None]] = {
    "subscription": subscribers.subscription, "messages": subscribers.messages, "slots": subscribers.slots,
    "moved-rows": subscribers.moved_rows,
    "split-tables": subscribers.split_tables,
    "postgresql": postgresql_imports.under_load, "postgresql-values": postgresql_imports.values,
    "mariadb": mysql_imports.under_load, "mariadb-values": mysql_imports.values, "mariadb-faults": mysql_imports.faults,
    "postgresql-rights": definitions.postgresql, "mariadb-rights": definitions.mysql,
    "postgresql-same-rights": rights.postgresql, "mariadb-same-rights": rights.mysql,
    "postgresql-definitions": rights.postgresql_definitions, "mariadb-definitions": rights.mysql_definitions,
    "postgresql-proof": proofs.postgresql, "mariadb-proof": proofs.mariadb, "mariadb-many-tables": proofs.many_tables,
    "mariadb-reader-stays": proofs.reader_stays,
    "postgresql-resumed": resumed_copies.postgresql, "mariadb-resumed": resumed_copies.mysql,
    "postgresql-odd-rows": odd_rows.postgresql, "mariadb-odd-rows": odd_rows.mysql, "orders": orders.statements,
    "mariadb-way-back": mysql_imports.way_back, "mydumper": mysql_imports.dump, "mariadb-standby": mysql_imports.standby,
    "mariadb-failover": mysql_imports.failover, "postgresql-standby": postgresql_imports.standby}
# These need more than the tests install.
NAMED_ONLY: dict[str, Callable[[Site], None]] = {"debezium": subscribers.debezium}
