"""Try each part of a failing path alone. Each kind of path has one function that finds its parts, and tries them."""
