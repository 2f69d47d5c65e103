"""The follow-up reads about upgrades and packages."""
