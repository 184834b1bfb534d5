"""The modules of the library for databases, Python and containers, with the real programs."""
