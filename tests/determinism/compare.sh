#!/bin/bash
# Checks that the same inputs give byte-identical recordings under g++ -O2 and clang -O1: builds digests.cc with clang too, and
# compares the outputs. Usage: compare.sh SOURCE BUILD, where BUILD is a build with g++.
set -euo pipefail
source=$1 build=$2

# The second build also checks that everything compiles without clang warnings.
log=$build/determinism-clang.log
cmake -S "$source" -B "$build/determinism/clang" -G Ninja --toolchain "$source/tests/clang.cmake" -DCMAKE_BUILD_TYPE=None \
  -DCMAKE_UNITY_BUILD=ON -DFAULTLINE_TESTS=ON -DFAULTLINE_STRICT=ON -DCMAKE_CXX_FLAGS_NONE=-O1 >"$log" 2>&1 &&
  cmake --build "$build/determinism/clang" --target all digests >>"$log" 2>&1 &&
  cmake --build "$build" --target digests >>"$log" 2>&1 ||
  { tail -n 30 "$log" >&2; exit 1; }
"$build/tests/digests" >"$build/digests-gcc.txt" &
"$build/determinism/clang/tests/digests" >"$build/digests-clang.txt"
wait $!
lines=$(wc -l <"$build/digests-gcc.txt")
[ "$lines" -ge 10 ] || { echo "only $lines runs were compared" >&2; exit 1; }
diff "$build/digests-gcc.txt" "$build/digests-clang.txt" || { echo "g++ and clang differ" >&2; exit 1; }
echo "$lines runs are the same under g++ and clang"
