//! Tags of the form `sha256-<digest>`: which are images, and which are referrers lists.
