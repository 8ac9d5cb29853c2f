# The compiler and CMake, which must be newer than Debian's. Those on the PATH are used if they are new enough. Otherwise
# micromamba installs them from conda-forge into the build folder. Sourced by setup.sh.
GCC_VERSION=16 CMAKE_VERSION=4.4 NODE_VERSION=26
TOOLCHAIN=$PWD/build/toolchain
export PATH=$TOOLCHAIN/bin:$PATH

version_of() { "$1" --version 2>/dev/null | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }
has_version() { printf '%s\n' "$2" "$(version_of "$1")" | sort --check=quiet --version-sort; }  # has_version COMMAND AT_LEAST

# install_tool NAME PACKAGE: each tool has a folder of its own, or the compiler would link to the libraries that CMake brings.
install_tool() {
  command -v micromamba >/dev/null || return
  install_missing "to reach conda-forge" ca-certificates
  say "Installing $2 from conda-forge into $TOOLCHAIN/$1..."
  rm -rf "${TOOLCHAIN:?}/$1" && mkdir -p "$TOOLCHAIN/bin" || return
  micromamba create --quiet --yes --prefix "$TOOLCHAIN/$1" --override-channels --channel conda-forge "$2" \
    --root-prefix "$TOOLCHAIN/downloads" >&2
}

# put_on_path COMMAND PROGRAM [ARGUMENT..]
put_on_path() {
  printf '#!/usr/bin/env bash\nexec %s "$@"\n' "$(printf '%q ' "${@:2}")" >"$TOOLCHAIN/bin/$1" && chmod +x "$TOOLCHAIN/bin/$1" && hash -r
}

install_gcc() {
  local platform=64
  [ "$(uname -m)" = x86_64 ] || platform=$(uname -m)
  install_tool gcc "gxx_impl_linux-$platform=$GCC_VERSION" || return
  # This file would write the toolchain's folder into every program, and so into the Debian package.
  rm -f "$TOOLCHAIN"/gcc/lib/gcc/*/*/specs
  put_on_path c++ "$TOOLCHAIN"/gcc/bin/*-g++ --sysroot=/  # With Debian's C library and headers.
}

install_cmake() {
  install_tool cmake "cmake=$CMAKE_VERSION" || return
  for name in cpack ctest cmake; do put_on_path "$name" "$TOOLCHAIN/cmake/bin/$name"; done
}

install_node() {
  install_tool node "nodejs=$NODE_VERSION" || return
  for name in npm node; do put_on_path "$name" "$TOOLCHAIN/node/bin/$name"; done
}

# give_up_on TOOL COMMAND
give_up_on() {
  local found
  found=$(version_of "$2")
  ! command -v micromamba >/dev/null || give_up "$1 could not be installed from conda-forge. Is this machine online?"
  give_up "Faultline needs $1 or later, but \`$2\` is ${found:+version }${found:-not installed}." \
    "Put it on the PATH, or install micromamba, with which Faultline fetches a copy of its own. Then try again."
}

require_toolchain() {
  # CMakeLists.txt checks a compiler that the user has chosen.
  [ -n "${CXX:-}" ] || has_version c++ $GCC_VERSION || install_gcc || give_up_on "GCC $GCC_VERSION" c++
  has_version cmake $CMAKE_VERSION || install_cmake || give_up_on "CMake $CMAKE_VERSION" cmake
}
