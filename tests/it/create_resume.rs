//! An interrupted `bundle create` continues where it stopped.
