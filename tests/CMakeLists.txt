# One test program for each folder, named after it: tests/labs/analysis/check becomes labs_analysis_check_test. tests/run builds the programs that
# it needs and runs them with test_runner. CTest sees each program outside of system/ as one test.
find_package(GTest REQUIRED)
find_package(EXPAT REQUIRED)

list(APPEND CMAKE_BUILD_RPATH ${CMAKE_LIBRARY_OUTPUT_DIRECTORY})  # The compiler's C++ library may be there.

# With -O0, tests take longer to compile, and run up to ten times slower. determinism/compare.sh compiles them but never runs them.
add_compile_options(${COLD} $<$<CONFIG:None>:-O0>)

file(GLOB sources CONFIGURE_DEPENDS runner/*.cc)
add_executable(test_runner ${sources})

file(GLOB sources CONFIGURE_DEPENDS support/*.cc)
add_library(test_support STATIC ${sources})
target_link_libraries(test_support PUBLIC GTest::gtest GTest::gtest_main)
set_source_files_properties(support/paths.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                            COMPILE_DEFINITIONS "SOURCE_DIR=\"${CMAKE_SOURCE_DIR}\";BUILD_DIR=\"${CMAKE_BINARY_DIR}\"")

# A layer is what its test programs link to, and the headers that they share in precompiled form.
file(CONFIGURE OUTPUT empty.cc CONTENT "")
function(test_layer layer)
  cmake_parse_arguments(ARG "" "" "LIBRARIES;HEADERS" ${ARGN})
  add_library(${layer}_layer OBJECT ${CMAKE_CURRENT_BINARY_DIR}/empty.cc)
  target_link_libraries(${layer}_layer PUBLIC ${ARG_LIBRARIES} test_support)
  target_precompile_headers(${layer}_layer PRIVATE <gtest/gtest.h> <algorithm> <filesystem> <fstream> <functional> <map> <set>
                            <string> <thread> <vector> ${ARG_HEADERS})
endfunction()
test_layer(plain)
add_library(mechanisms INTERFACE)
link_mechanisms(mechanisms INTERFACE .)
test_layer(mechanisms LIBRARIES mechanisms rapidcheck HEADERS <mechanisms/core/codec.h> <mechanisms/core/step.h>)
test_layer(labs LIBRARIES engine gateways mechanisms rapidcheck nlohmann_json::nlohmann_json EXPAT::EXPAT HEADERS <labs/engine/session/session.h>)
test_layer(app LIBRARIES app gateways mechanisms HEADERS <imgui.h> <app/window/shell/view.h>)

function(test_program folder layer)
  string(REPLACE "/" "_" name ${folder}_test)
  if(folder MATCHES "/")
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.cc)
  else()
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cc)
  endif()
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE ${layer}_layer)
  target_precompile_headers(${name} REUSE_FROM ${layer}_layer)
  unite(${name})
  if("RUNS_FAULTLINE" IN_LIST ARGN)
    # A dependency on the whole target would delay compiling the tests until it is linked.
    set_target_properties(${name} PROPERTIES LINK_DEPENDS $<TARGET_FILE:faultline>)
  endif()
  if(NOT folder MATCHES "^system/")
    add_test(NAME ${name} COMMAND ${name})
  endif()
endfunction()

function(test_programs_below parent)
  file(GLOB_RECURSE tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${parent}/*_test.cc)
  list(FILTER tests INCLUDE REGEX "/.*/")
  list(TRANSFORM tests REPLACE "^((labs/(engine|analysis|output)|[^/]+)/[^/]+)/.*$" "\\1")
  list(REMOVE_DUPLICATES tests)
  foreach(folder ${tests})
    test_program(${folder} ${ARGN})
  endforeach()
endfunction()

test_programs_below(mechanisms mechanisms)
test_programs_below(labs labs)
test_programs_below(app app)
test_program(app app RUNS_FAULTLINE)
test_program(docs labs RUNS_FAULTLINE)
test_program(hostile app)
test_program(lint plain)
test_program(scripts plain)
test_programs_below(system app RUNS_FAULTLINE)

target_sources(app_window_test PRIVATE bench/flood.cc)  # For TopologyCost.
target_sources(app_library_test PRIVATE bench/report.cc)  # For BenchReport.
set_target_properties(labs_engine_catalog_test PROPERTIES LINK_DEPENDS $<TARGET_FILE:faultline>)  # It reads the program's symbols.
set_target_properties(hostile_test PROPERTIES UNITY_BUILD OFF)
set_source_files_properties(system/screen/drop_source.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # X11 defines too many macros.

# The scripts are tested with the real runner, and a small test program that misbehaves on purpose.
add_executable(sample_cases scripts/sample/cases.cc)
target_link_libraries(sample_cases PRIVATE plain_layer)
target_precompile_headers(sample_cases REUSE_FROM plain_layer)
add_dependencies(scripts_test sample_cases test_runner)

# The benchmarks, each with its baseline: tests/bench/run. A baseline must be fast.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS bench/*.cc)
add_executable(bench EXCLUDE_FROM_ALL ${sources} support/paths.cc)
target_compile_options(bench PRIVATE $<$<CONFIG:Release>:-O2>)
target_link_libraries(bench PRIVATE app gateways mechanisms)
add_dependencies(bench faultline libraries)
unite(bench)
add_dependencies(system_builds_test bench)
target_sources(bench PRIVATE support/program.cc)

# Built by two compilers, for Determinism.SameBytesUnderTwoCompilers.
add_executable(digests EXCLUDE_FROM_ALL determinism/digests.cc)
target_link_libraries(digests PRIVATE engine mechanisms)
add_dependencies(digests libraries)
