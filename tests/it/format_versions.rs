//! Formats of a newer kubepkg are refused by their version.
