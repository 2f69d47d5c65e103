---
kind: c
images:
  pause: [pause]
