//! The command connects wherever popular tools connect with the same settings.
