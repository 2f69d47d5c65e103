"""The follow-up reads about workloads: their state, their URLs, and their tokens, images, volumes and silent nodes."""
