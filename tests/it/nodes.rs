//! Settings that make nodes pull from the mirror.
