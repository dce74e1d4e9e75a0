//! Files are read the same however an editor saved them.
