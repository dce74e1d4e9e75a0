//! Images of packages that pin none.
