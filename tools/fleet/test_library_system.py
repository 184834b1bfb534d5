"""The modules of the library for the system, with the real programs."""
