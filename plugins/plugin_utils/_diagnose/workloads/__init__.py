"""The views of add-ons and pods that several subjects use. No checks."""
