//! A withdrawal reaches the site that holds the version.
