"""What one run is told, remembers and decides."""
