"""The life that a seed gives."""

from collections.abc import Iterator

from .graph_life import GraphLife
from .mysql_life import MySQLLife
from .postgresql_life import PostgreSQLLife
from .servers import MySQLServer, Server
from .steps import Step

# Each seed that is a multiple of this gives the life of a graph.
GRAPH_EVERY = 3


def life_of(seed: int, reference: Server) -> Iterator[Step]:
    """The caller runs each step on the reference server before it asks for the next."""
    kind = GraphLife if seed % GRAPH_EVERY == 0 else MySQLLife if isinstance(reference, MySQLServer) else PostgreSQLLife
    return kind(str(seed), reference).steps()
