---
security_fixes:
  - >-
    report - diffs, quoted log lines and incident logs pass through one redactor. It also hides passwords with any character in
    URLs, paths and queries of URLs, arguments of unknown programs, and secret settings that are numbers, lists or maps.
  - runtime - a configuration with a secret in a URL, a header or a setting that is commented out stays on its node.
