# Shared by app/run and tests/run: installs missing packages, configures and builds. Source it; do not execute it.
# Works from any directory; everything below runs in the project root.
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1
. app/toolchain.sh

COMPILER_PACKAGES=(libc6-dev binutils ninja-build pkg-config)
LIBRARY_PACKAGES=(libasio-dev libsqlite3-dev libtomlplusplus-dev libcli11-dev libfmt-dev nlohmann-json3-dev libxxhash-dev libmd4c-dev
                  libssl-dev libzstd-dev)
WINDOW_PACKAGES=(libimgui-dev libglfw3-dev libgl-dev libfreetype-dev fonts-inter fonts-jetbrains-mono fonts-font-awesome
                 libgl1-mesa-dri)
TEST_PACKAGES=(libgtest-dev librapidcheck-dev libexpat1-dev)
SYSTEM_TEST_PACKAGES=(clang-22 libclang-rt-22-dev git sqlite3 chromium xvfb xdotool x11-utils x11-xkb-utils tshark graphviz prometheus parallel
  redis-tools curl wrk libmemcached-tools postgresql python3-kazoo python3-authlib python3-requests jose zsh bash-completion man-db dpkg-dev file bind9-dnsutils
  nginx haproxy zookeeper kcat python3-kafka mosquitto-clients desktop-file-utils shared-mime-info libglib2.0-bin
  slurmctld slurmd slurm-client munge openssh-server openssh-client)
FRESH_MACHINE_PACKAGES=(debootstrap xvfb imagemagick git)

say() { printf '%s\n' "$*" >&2; }
give_up() {
  say "$@"
  exit 1
}

# Updates one line in place on a terminal; otherwise prints a line every 10%.
shown_tenth=-1
progress() {  # progress PERCENT WORDS
  if [ -t 2 ]; then
    printf '\r\033[K%3d %%  %s' "$1" "$2" >&2
  elif [ $(($1 / 10)) -ne "$shown_tenth" ]; then
    say "$1 %  $2"
  fi
  shown_tenth=$(($1 / 10))
}
progress_end() { [ ! -t 2 ] || printf '\r\033[K' >&2; }

# missing_among NAME..: prints the named Debian packages that are not installed.
missing_among() {
  local known name
  # dpkg-query lists only packages it knows; a removed but unpurged package has the status `config-files`.
  known=$(dpkg-query -W -f='${Package} ${db:Status-Status}\n' "$@" 2>/dev/null)
  for name in "$@"; do
    grep -qxF "$name installed" <<<"$known" || echo "$name"
  done
}

# install_missing PURPOSE NAME.. [-- PURPOSE NAME..]..: installs the named Debian packages if they are missing.
install_missing() {
  local missing=() purpose=$1 names lacks
  command -v dpkg-query >/dev/null ||
    give_up "Faultline sets itself up on Debian 12 and 13 only. Elsewhere, install the libraries that" \
      "assets/docs/architecture.md lists, then run: cmake --preset release && cmake --build build"
  shift
  while [ -n "$purpose" ]; do
    names=()
    while [ $# -gt 0 ] && [ "$1" != -- ]; do names+=("$1") && shift; done
    lacks=$(missing_among "${names[@]}")
    if [ -n "$lacks" ]; then
      [ ${#missing[@]} -gt 0 ] || say "Installing missing Debian packages:"
      say "  $purpose: ${lacks//$'\n'/ }"
      mapfile -t -O ${#missing[@]} missing <<<"$lacks"
    fi
    purpose=${2:-}
    shift $(($# < 2 ? $# : 2))
  done
  [ ${#missing[@]} -eq 0 ] || install_packages "${missing[@]}"
}

install_packages() {
  as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    command -v sudo >/dev/null && { sudo -n true 2>/dev/null || { [ -t 0 ] && sudo -v; }; } ||
      give_up "Installing packages requires root. Run this as root, then try again:"$'\n'"  apt-get update && apt-get install $*"
    as_root=(sudo)
  fi
  local log services interrupted=
  log=$(mktemp) || exit 1
  services=$(enabled_services)
  trap 'interrupted=1; say "Stopping as soon as the packages are installed..."' INT
  # The first attempt fails if the package lists are stale or missing, or if an interrupted installation
  # has to be completed first.
  run_apt install -y --no-install-recommends "$@" || {
    "${as_root[@]}" dpkg --configure -a >>"$log" 2>&1
    run_apt update && run_apt install -y --no-install-recommends "$@"
  } || {
    progress_end
    disable_services_except "$services"
    tail -n 15 "$log" >&2
    rm -f "$log"
    give_up "The packages could not be installed. Is this machine online? For details, run: apt-get update && apt-get install $*"
  }
  progress_end
  disable_services_except "$services"
  rm -f "$log"
  trap - INT
  [ -z "$interrupted" ] || exit 130
}

# The links that start services when the machine boots, with systemd or without.
enabled_services() {
  find "${DPKG_ROOT:-}"/etc/systemd/system "${DPKG_ROOT:-}"/etc/rc2.d -type l \( -path '*.wants/*' -o -name 'S[0-9]*' \) 2>/dev/null
}

# disable_services_except LINKS: Debian enables a server when it is installed, but the tests start their own.
disable_services_except() {
  local link
  for link in $(enabled_services | grep -vxF "$1"); do
    case $link in
      */rc2.d/*) "${as_root[@]}" update-rc.d "${link##*/S??}" disable ;;
      *) "${as_root[@]}" rm -f "$link" ;;
    esac
  done >>"$log" 2>&1
}

# SYSTEMD_OFFLINE and RUNLEVEL keep packages from starting their services.
# Ctrl+C during unpacking would leave packages half installed, so apt-get runs in its own session.
# It reports progress in lines such as `pmstatus:g++:45.1:Unpacking g++`; `dlstatus` is the download.
run_apt() {
  "${as_root[@]}" setsid --wait env DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 RUNLEVEL=1 \
    apt-get -q -o APT::Status-Fd=1 -o DPkg::Lock::Timeout=300 "$@" </dev/null 2>&1 | {
    trap '' INT
    while IFS= read -r line; do
      IFS=: read -r what _ percent _ <<<"$line"
      case $what in
        dlstatus) progress "${percent%.*}" "downloading packages" ;;
        pmstatus) progress "${percent%.*}" "installing packages" ;;
        *) echo "$line" >>"$log" ;;
      esac
    done
  }
  return "${PIPESTATUS[0]}"
}

# locked COMMAND..: runs it while no other build uses this folder.
locked() {
  mkdir -p build || exit 1
  {
    flock -n 9 || { say "Waiting for another build in this folder..." && flock 9; }
    "$@"
  } 9>build/lock
}

# configure NAME=VALUE..: runs CMake unless the build folder already has these options.
configure() { locked configure_now "$@"; }
configure_now() {
  local option made=1 fresh=
  require_toolchain
  [ -d "build/CMakeFiles/$(version_of cmake)" ] || {  # An older toolchain may have made this folder, and those of the tests in it.
    made= fresh=--fresh
    rm -f build/*/CMakeCache.txt build/*/*/CMakeCache.txt
  }
  for option in "$@"; do
    grep -qs "^${option%%=*}:[A-Z]*=${option#*=}$" build/CMakeCache.txt || made=
  done
  [ -n "$made" ] && [ -f build/build.ninja ] && return
  cmake --preset release $fresh "${@/#/-D}" >build/configure.log 2>&1 || {
    tail -n 20 build/configure.log >&2
    give_up "CMake could not configure the build. If this folder was moved, or the system upgraded, remove $PWD/build and try again."
  }
}

minutes() { echo "$(($1 / 60)):$(printf %02d $(($1 % 60)))"; }

# One job for each core, but no more than the memory allows: the largest units take 1.5 GB to compile.
compile_jobs() {
  local megabytes limit jobs
  megabytes=$(awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo)
  limit=$(cat /sys/fs/cgroup/memory.max 2>/dev/null)  # In a container.
  [[ ! $limit =~ ^[0-9]+$ ]] || megabytes=$((limit >> 20 < megabytes ? limit >> 20 : megabytes))
  jobs=$((megabytes / 1500))
  echo $((jobs < 1 ? 1 : jobs < $(nproc) ? jobs : $(nproc)))
}

# build TARGET..: silent when there is nothing to do. An interrupted build resumes on the next call.
build() { locked build_now "$@"; }
build_now() {
  local began=$SECONDS log=build/build.log status
  : >"$log" || exit 1
  NINJA_STATUS='[%f/%t] ' cmake --build build --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(compile_jobs)}" --target "$@" 2>&1 | {
    trap '' INT
    while IFS= read -r line; do
      echo "$line" >>"$log"
      [[ $line =~ ^\[([0-9]+)/([0-9]+)\]\  ]] || continue
      done=${BASH_REMATCH[1]} all=${BASH_REMATCH[2]} took=$((SECONDS - began))
      [ "$took" -lt 5 ] || progress $((100 * done / all)) "building, about $(minutes $((took * (all - done) / done))) left"
    done
  }
  status=${PIPESTATUS[0]}
  progress_end
  [ "$status" -eq 0 ] && return
  grep -q 'interrupted by user' "$log" && exit 130
  { grep -m 10 -A 3 'error: ' "$log" || grep -vE '^\[[0-9]+/[0-9]+\]' "$log" | tail -n 60; } >&2
  grep -q 'Killed signal' "$log" &&
    give_up "The compiler ran out of memory. Close other programs, or compile one file at a time: CMAKE_BUILD_PARALLEL_LEVEL=1 $0"
  grep -q 'No space left' "$log" && give_up "The disk is full. The build needs about 500 MB in $PWD/build, 2 GB with the tests, and 1 GB more for a fetched compiler."
  give_up "The build failed. The full log is in $PWD/$log; run this again to resume."
}

# Removes the libraries whose sources have changed, so that the program has them built again when it needs them.
remove_stale_libraries() {
  local name
  echo 'include build.ninja' >build/dry-run.ninja  # With build.ninja itself, a dry run ends at the check for new files.
  for name in $(ninja -C build -f dry-run.ninja -n libraries 2>/dev/null | sed -n 's/.* Publishing //p'); do
    rm -f "build/lib/families/$name.so"
  done
}
