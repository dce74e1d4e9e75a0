//! Commands read repositories, charts and images through a mirror.
