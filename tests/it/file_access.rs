//! Access rules apply to carried files under the paths that users see.
