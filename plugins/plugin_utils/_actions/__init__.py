"""What the action plugins share: drive the stages on real nodes."""
