"""What experiments on the parts of a failing path have shown."""
