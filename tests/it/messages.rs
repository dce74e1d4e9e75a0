//! Errors and hints name the cause, and users' text never acts on a terminal.
