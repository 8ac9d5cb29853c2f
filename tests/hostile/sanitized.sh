#!/bin/bash
# Hostile input under sanitizers. Usage: sanitized.sh SOURCE BUILD WHAT, where WHAT is
#   readers    mutated inputs for each parser, then some seconds of libFuzzer on each, seeded with the stored
#              inputs; checks for memory errors and undefined behavior
#   sessions   sessions that end while real clients connect, leave, stall and send garbage; also checks for data races
set -euo pipefail
source=$1 what=$3
export BUILD=$2
if [ "${FAULTLINE_TIER:-}" = long ]; then
  optimization=-O1 mutants=20000 fuzz_seconds=10
else
  optimization=-O0 mutants=2000 fuzz_seconds=2
fi

built() {  # built NAME TARGET.. [-DOPTION]: builds the project of this folder in $BUILD/NAME.
  local into=$BUILD/$1 targets=("${@:2}")
  local options=()
  [[ ${targets[-1]} != -D* ]] || { options=("${targets[-1]}") && unset 'targets[-1]'; }
  cmake -S "$source/tests/hostile" -B "$into" -G Ninja --toolchain "$source/tests/clang.cmake" -DCMAKE_BUILD_TYPE=None \
    -DOPTIMIZATION=$optimization "${options[@]}" >"$into.log" 2>&1 &&
    cmake --build "$into" --target "${targets[@]}" >>"$into.log" 2>&1 ||
    { tail -n 30 "$into.log" >&2; exit 1; }
}

sessions() {
  local log=$BUILD/$1-sessions.log
  "$BUILD/$1/sessions_test" --gtest_brief=1 >"$log" 2>&1 || { echo "$1:"; head -n 150 "$log"; exit 1; }
  echo "$1: $(tail -n 1 "$log")"
}

if [ "$what" = sessions ]; then
  built asan sessions_test
  built tsan sessions_test -DTHREADS=ON
  sessions asan
  sessions tsan
  exit
fi

built asan hostile_test fuzz
# One process per reader, in parallel.
export FAULTLINE_MUTANTS=${FAULTLINE_MUTANTS:-$mutants}
try_one() {
  "$BUILD/asan/hostile_test" --gtest_brief=1 "--gtest_filter=*/$1" >"$BUILD/asan-$1.log" 2>&1 ||
    { echo "$1:"; tail -n 40 "$BUILD/asan-$1.log"; return 1; }
  echo "$1: $(grep 'mutants could be read' "$BUILD/asan-$1.log")"
}
export -f try_one
"$BUILD/asan/fuzz" | xargs -P "$(nproc)" -I{} bash -c 'try_one {}'

# Deterministic, apart from how far a machine gets in that time.
FUZZ_BUILD=$BUILD/asan FUZZ_SEED=1 "$source/tests/fuzz/run" "${FAULTLINE_FUZZ_SECONDS:-$fuzz_seconds}"
