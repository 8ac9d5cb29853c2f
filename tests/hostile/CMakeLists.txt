# Builds the parsers of untrusted input, and whole sessions with their gateways, with sanitizers. It is a separate project because
# it needs only half of mechanisms, labs and app, and so builds in a third of the time. It requires clang: the same objects are
# tested by hostile_test with mutated inputs and by coverage-guided libFuzzer (tests/fuzz). sanitized.sh and tests/fuzz/run build
# it.
cmake_minimum_required(VERSION 4.4)
project(hostile LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
option(THREADS "look for races between threads, not for misused memory: no program can do both" OFF)
get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${root}/app/cached_compile)
endif()
add_compile_options(-fmacro-prefix-map=${root}/=)

set(OPTIMIZATION -O1 CACHE STRING "-O1 for long searches; -O0 compiles in half the time")
add_compile_options(${OPTIMIZATION} -Werror=comma -ffp-contract=off -fno-omit-frame-pointer -fno-sanitize-recover=all)
add_compile_definitions(_GLIBCXX_ASSERTIONS ASIO_STANDALONE ASIO_NO_DEPRECATED ASIO_DISABLE_STD_ALIGNED_ALLOC)
if(THREADS)
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
  # The thread sanitizer does not support fences; Asio's locks do not need them.
  add_compile_definitions(ASIO_DISABLE_FENCED_BLOCK)
else()
  add_compile_options(-fsanitize=address,undefined,fuzzer-no-link)
  add_link_options(-fsanitize=address,undefined)
endif()

find_package(SQLite3 REQUIRED)
find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(GTest REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(MD4C REQUIRED IMPORTED_TARGET md4c)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)

# A library built from these folders (one unit each, as in the release build) and from single files.
function(units name)
  foreach(place ${ARGN})
    if(place MATCHES "\\.cc$")
      list(APPEND sources ${root}/${place})
    else()
      file(GLOB found CONFIGURE_DEPENDS ${root}/${place}/*.cc)
      # All protocols share one unit, so that Asio is compiled once. Their file-scope names must not clash.
      string(REGEX REPLACE "^labs/gateways/.*" labs/gateways unit ${place})
      set_source_files_properties(${found} PROPERTIES UNITY_GROUP ${unit})
      list(APPEND sources ${found})
    endif()
  endforeach()
  add_library(${name} STATIC ${sources})
  set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  target_include_directories(${name} PUBLIC ${root})
  target_link_libraries(${name} PUBLIC SQLite3::SQLite3 Threads::Threads fmt::fmt nlohmann_json::nlohmann_json PkgConfig::MD4C PkgConfig::ZSTD OpenSSL::Crypto)
endfunction()

file(GLOB_RECURSE gateways CONFIGURE_DEPENDS RELATIVE ${root} ${root}/labs/gateways/*.cc)
list(TRANSFORM gateways REPLACE "/[^/]*$" "")
list(REMOVE_DUPLICATES gateways)

execute_process(COMMAND ${CMAKE_COMMAND} -DFOLDER=${root}/labs/course -DOUT=${CMAKE_BINARY_DIR}/lab_files.cc -P ${root}/labs/engine/catalog/embed.cmake)
units(sessions mechanisms/core mechanisms/core/containers mechanisms/core/timing
      mechanisms/core/local_store mechanisms/core/local_store/encryption mechanisms/core/local_store/engine mechanisms/core/local_store/filters
      mechanisms/interfaces mechanisms/interfaces/store mechanisms/interfaces/endpoint mechanisms/time/clocks mechanisms/consensus/raft mechanisms/consensus/paxos mechanisms/consensus/store
      mechanisms/traffic/clients mechanisms/traffic/workload mechanisms/membership/gossip mechanisms/consensus/broadcast
      mechanisms/replication/crdt mechanisms/replication/multi_leader
      mechanisms/partitioning mechanisms/serving mechanisms/balancing mechanisms/resilience mechanisms/caching/paths
      labs/engine/record labs/analysis/check labs/analysis/check/isolation labs/analysis/check/messages labs/guide labs/engine/world labs/engine/world/loopback labs/engine/world/regions ${gateways} labs/engine/session
      labs/engine/world/attacker labs/engine/world/crypto labs/engine/world/effects labs/engine/world/groups labs/guide/requirements labs/engine/world/layers labs/engine/world/machine labs/engine/world/mesh labs/engine/world/topics
      labs/analysis/subject labs/engine/outcome labs/engine/timeline labs/engine/catalog/body_text.cc
      labs/output/exports/derived_metrics.cc labs/output/exports/metric_stream.cc
      mechanisms/interfaces/telemetry mechanisms/serving/telemetry mechanisms/observability/logs mechanisms/observability/slo
      mechanisms/serving/access mechanisms/interfaces/token mechanisms/security/jwt
      labs/text labs/engine/catalog/labs.cc labs/engine/catalog/templates.cc labs/engine/catalog/metric_traits.cc
      labs/output/exports/value_format.cc labs/output/exports/metrics_writer.cc tests/hostile/sanitized/few_kinds.cc tests/support/paths.cc)
set_source_files_properties(${root}/tests/support/paths.cc PROPERTIES COMPILE_DEFINITIONS "SOURCE_DIR=\"${root}\";BUILD_DIR=\"\"")
target_sources(sessions PRIVATE ${CMAKE_BINARY_DIR}/lab_files.cc)
add_executable(sessions_test ${root}/tests/labs/engine/session/gateways_under_load_test.cc)
target_link_libraries(sessions_test PRIVATE sessions GTest::gtest GTest::gtest_main)

if(NOT THREADS)
  units(readers labs/analysis/sql labs/analysis/sweep labs/analysis/review/design.cc labs/analysis/review/requirements.cc
        labs/analysis/review/stated_load.cc
        labs/output/exports/atomic_output.cc app/cli/trace_reader.cc app/library/atomic_file.cc app/library/json_codec.cc labs/output/charts/theme.cc app/window/widgets/theme_file.cc
        mechanisms/security/oauth mechanisms/security/encryption/ciphertext.cc tests/hostile/security_readers.cc
        tests/hostile/readers.cc tests/hostile/gateway_readers.cc tests/hostile/kept.cc)
  target_link_libraries(readers PUBLIC sessions)
  add_executable(hostile_test hostile_test.cc guard.cc mutate.cc)
  target_link_libraries(hostile_test PRIVATE readers GTest::gtest GTest::gtest_main)
  add_executable(fuzz ${root}/tests/fuzz/fuzz.cc)
  target_link_libraries(fuzz PRIVATE readers -fsanitize=fuzzer)
endif()
