cmake_minimum_required(VERSION 3.25)
project(faultline VERSION 0.1.0 LANGUAGES CXX ASM)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
option(FAULTLINE_TESTS "build the tests" OFF)
option(FAULTLINE_STRICT "warn, and take warnings for errors: for developers and CI; users have other compilers" OFF)
set(FAULTLINE_APART "" CACHE STRING "folders you are working on, as a regular expression: their files compile one by one, so that a change takes seconds")
set(FAULTLINE_SANITIZE "" CACHE STRING "sanitizers for -fsanitize=, for example address,undefined")

# The settings let ccache store files that use a precompiled header, and share the others between clones.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} ${CCACHE})
endif()
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)  # Messages name files by their path in the project.

# -ffp-contract=off: a fused multiply-add rounds once where two operations round twice, and a recording must be
# the same bytes on every machine and compiler.
add_compile_options(-ffp-contract=off -fstack-protector-strong)
if(FAULTLINE_STRICT)
  add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion -Werror)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-restrict)  # g++ 12 reports false overlaps in std::string's operator+ (PR 105651).
  if(CMAKE_UNITY_BUILD)
    add_compile_options(-Wno-subobject-linkage)  # A unity build #includes every source file.
  endif()
  # Otherwise g++ spends a tenth of its time on needless garbage collection.
  add_compile_options(--param=ggc-min-heapsize=1000000)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_UNITY_BUILD)
  # In a unity build, file-scope names are visible to later files. g++ and the other builds still check for shadowing.
  add_compile_options(-Wno-shadow)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND (FAULTLINE_SANITIZE OR CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13))
  # With -fsanitize, g++ 12 misses that a std::variant's index guards its content, and reports a just-checked optional or variant
  # as uninitialized (PR 105562). g++ 14 does so even without it. The other builds keep the warning.
  add_compile_options(-Wno-maybe-uninitialized)
endif()
# Code that runs once per event needs -O2. The rest of labs/ and app/ (COLD) compiles in three quarters of the time with -O1
# and, as `faultline bench` shows, runs just as fast. -Og would save another quarter, but a world would run at half speed.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
set(COLD $<$<CONFIG:Release>:-O1>)
add_compile_definitions(_GLIBCXX_ASSERTIONS)
if(FAULTLINE_SANITIZE)
  add_compile_options(-fsanitize=${FAULTLINE_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${FAULTLINE_SANITIZE})
  if(FAULTLINE_SANITIZE STREQUAL "thread")
    # The thread sanitizer does not support fences; Asio's locks do not need them.
    add_compile_definitions(ASIO_DISABLE_FENCED_BLOCK)
  endif()
elseif(CMAKE_BUILD_TYPE STREQUAL "Release")
  add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  add_link_options(-Wl,-z,relro,-z,now)
endif()

find_package(Threads REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(glfw3 REQUIRED)
find_package(Freetype REQUIRED)   # ImGui renders text with it.
find_package(PkgConfig REQUIRED)
pkg_check_modules(IMGUI REQUIRED IMPORTED_TARGET imgui)
# Embed the fonts from Debian's packages in the program.
find_file(INTER Inter-Regular.otf PATHS /usr/share/fonts/opentype/inter REQUIRED)
find_file(INTER_STRONG Inter-SemiBold.otf PATHS /usr/share/fonts/opentype/inter REQUIRED)
find_file(MONO JetBrainsMono-Regular.ttf PATHS /usr/share/fonts/truetype/jetbrains-mono REQUIRED)
configure_file(app/window/fonts.S.in fonts.S @ONLY)

file(GLOB_RECURSE MECHANISMS_SOURCES CONFIGURE_DEPENDS mechanisms/*.cc)
add_library(mechanisms STATIC ${MECHANISMS_SOURCES})
target_include_directories(mechanisms PUBLIC ${CMAKE_SOURCE_DIR})
target_precompile_headers(mechanisms PRIVATE <algorithm> <functional> <map> <string> <vector> <mechanisms/core/codec.h>
                          <mechanisms/core/settings.h> <mechanisms/core/step.h>)

file(GLOB_RECURSE LABS_SOURCES CONFIGURE_DEPENDS labs/*.cc)
set(HOT_SOURCES ${LABS_SOURCES})
list(FILTER HOT_SOURCES INCLUDE REGEX "/labs/(world|record|timeline|charts)/[a-z_]+\\.cc$")
list(REMOVE_ITEM LABS_SOURCES ${HOT_SOURCES})
add_library(hot OBJECT ${HOT_SOURCES})
target_link_libraries(hot PRIVATE mechanisms SQLite::SQLite3)
# Embed the lab files in the program. This needs a separate script, because CMake lists split at semicolons.
file(GLOB LAB_FILES CONFIGURE_DEPENDS labs/catalog/*.md)
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/lab_files.cc
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_SOURCE_DIR}/labs/catalog -DOUT=${CMAKE_BINARY_DIR}/lab_files.cc
          -P ${CMAKE_SOURCE_DIR}/labs/catalog/embed.cmake
  DEPENDS ${LAB_FILES} labs/catalog/embed.cmake)
add_library(labs STATIC ${LABS_SOURCES} $<TARGET_OBJECTS:hot> ${CMAKE_BINARY_DIR}/lab_files.cc)
target_compile_options(labs PRIVATE ${COLD})
# Asio 1.22 picks its allocator from a standard library macro whose visibility depends on include order. Fix the choice so that
# all files agree.
target_compile_definitions(labs PUBLIC ASIO_STANDALONE ASIO_NO_DEPRECATED ASIO_DISABLE_STD_ALIGNED_ALLOC)
target_link_libraries(labs PUBLIC mechanisms SQLite::SQLite3 Threads::Threads)
target_precompile_headers(labs PRIVATE <algorithm> <functional> <map> <memory> <string> <vector>
                          <labs/timeline/timeline.h>)

# The whole program except main(), so that the tests can call it.
file(GLOB_RECURSE APP_SOURCES CONFIGURE_DEPENDS app/*.cc)
list(FILTER APP_SOURCES EXCLUDE REGEX "/app/main\\.cc$")
# The benchmark baseline must be fast.
set(BENCH_SOURCES ${APP_SOURCES})
list(FILTER BENCH_SOURCES INCLUDE REGEX "/app/bench/")
list(REMOVE_ITEM APP_SOURCES ${BENCH_SOURCES})
add_library(bench OBJECT ${BENCH_SOURCES})
add_library(app STATIC ${APP_SOURCES} $<TARGET_OBJECTS:bench> ${CMAKE_BINARY_DIR}/fonts.S)
target_compile_definitions(app PUBLIC FAULTLINE_VERSION="${PROJECT_VERSION}")
# determinism/compare.sh compiles this code but never runs it.
target_compile_options(app PRIVATE ${COLD} $<$<CONFIG:None>:-O0>)
# Suppress warnings from third-party headers.
target_include_directories(app SYSTEM PUBLIC ${IMGUI_INCLUDE_DIRS})
# The headers shared by all panels take two thirds of a panel's compile time.
target_precompile_headers(app PRIVATE <algorithm> <functional> <map> <memory> <string> <thread> <vector> <imgui.h>
                          <app/window/view.h>)
foreach(target bench app)
  target_link_libraries(${target} PUBLIC labs nlohmann_json::nlohmann_json PkgConfig::IMGUI Freetype::Freetype glfw GL)
endforeach()

# Release presets (CMAKE_UNITY_BUILD) compile the files of a folder together, in order and up to 24 per unit, which takes less
# than half the time. File-scope names must therefore be unique within a folder. The other builds check that each file compiles on
# its own.
function(unite target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "^/")   # Exclude the objects of other targets.
  foreach(source ${sources})
    file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${source})
    # Each kinds file takes as long to compile as a whole folder.
    if(path MATCHES "^labs/catalog/kinds/" OR (FAULTLINE_APART AND path MATCHES "${FAULTLINE_APART}"))
      set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    elseif(path MATCHES "^(.*)/[a-z0-9_]+\\.cc$")
      set(folder ${CMAKE_MATCH_1})
      string(MAKE_C_IDENTIFIER ${folder} seen)
      math(EXPR unit "0${${seen}} / 24")
      math(EXPR ${seen} "0${${seen}} + 1")
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${folder}/${unit})
    endif()
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()
foreach(target mechanisms hot labs bench app)
  unite(${target})
endforeach()

add_executable(faultline app/main.cc)
target_link_libraries(faultline PRIVATE app)
include(assets/desktop/package.cmake)

if(FAULTLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
