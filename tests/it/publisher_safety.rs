//! Concurrent or killed publisher commands lose no change.
