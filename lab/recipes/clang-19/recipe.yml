---
kind: debian
# Cilium's agent compiles its eBPF programs on the node.
debian: [clang-19, libclang-cpp19, libllvm19, libgcc-s1, libstdc++6, zlib1g, libedit2, libffi8, libxml2, libz3-4, libzstd1,
         libbsd0, libtinfo6, libicu72, liblzma5, libmd0]
links:
  usr/bin/clang: clang-19
tree_in: [cilium]
