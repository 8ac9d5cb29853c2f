cmake_minimum_required(VERSION 4.4)
project(faultline VERSION 0.1.0 LANGUAGES CXX ASM)
include(labs/families/compiler.cmake)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are no modules, and a file that is scanned for them stays out of unity builds.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
option(FAULTLINE_TESTS "build the tests" OFF)
option(FAULTLINE_STRICT "warn, and take warnings for errors: for developers and CI; users have other compilers" OFF)
set(FAULTLINE_APART "" CACHE STRING "folders you are working on, as a regular expression: their files compile one by one, so that a change takes seconds")
set(FAULTLINE_SANITIZE "" CACHE STRING "sanitizers for -fsanitize=, for example address,undefined")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/app/cached_compile)
endif()
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)  # Messages name files by their path in the project.

# -ffp-contract=off: a fused multiply-add rounds once where two operations round twice, and a recording must be
# the same bytes on every machine and compiler.
add_compile_options(-ffp-contract=off -fstack-protector-strong)
if(FAULTLINE_STRICT)
  add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion -Werror)
endif()
if(FAULTLINE_STRICT AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wcomma)  # g++ has no such warning.
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ misses that a std::variant's index guards its content, and reports a just-checked optional or variant as uninitialized
  # (PR 105562).
  add_compile_options(-Wno-maybe-uninitialized)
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
# Code that runs once per event needs -O2. The rest of labs/ and app/ (COLD) compiles in three quarters of the time with -O1
# and, as tests/bench/run shows, runs just as fast. -Og would save another quarter, but a world would run at half speed.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
set(COLD $<$<CONFIG:Release>:-O1>)
add_compile_definitions(_GLIBCXX_ASSERTIONS)
add_link_options(LINKER:--enable-new-dtags)  # LD_LIBRARY_PATH comes before our own search path, with any linker.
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
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(glfw3 REQUIRED)
find_package(Freetype REQUIRED)   # ImGui renders text with it.
find_package(PkgConfig REQUIRED)
pkg_check_modules(IMGUI REQUIRED IMPORTED_TARGET imgui)
pkg_check_modules(MD4C REQUIRED IMPORTED_TARGET md4c)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
# Embed the fonts from Debian's packages in the program.
find_file(INTER Inter-Regular.otf PATHS /usr/share/fonts/opentype/inter REQUIRED)
find_file(INTER_STRONG Inter-SemiBold.otf PATHS /usr/share/fonts/opentype/inter REQUIRED)
find_file(MONO JetBrainsMono-Regular.ttf PATHS /usr/share/fonts/truetype/jetbrains-mono REQUIRED)
find_file(ICONS FontAwesome.otf PATHS /usr/share/fonts/opentype/font-awesome REQUIRED)
configure_file(app/window/platform/fonts.S.in fonts.S @ONLY)

# Release presets (CMAKE_UNITY_BUILD) compile the files of a folder together, in order and up to 24 per unit, which takes less
# than half the time. File-scope names must therefore be unique within a folder. The other builds check that each file compiles on
# its own.
function(unite target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "^/")   # Exclude the objects of other targets.
  foreach(source ${sources})
    file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${source})
    # A family's list of kinds takes as long to compile as a whole folder.
    if(path MATCHES "^labs/families/[a-z]+/[a-z]+\\.cc$" OR (FAULTLINE_APART AND path MATCHES "${FAULTLINE_APART}"))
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
include_directories(${CMAKE_SOURCE_DIR})
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib)
set(CMAKE_LINK_DEPENDS_NO_SHARED ON)  # A change inside the engine does not link its users again.
# Code for a shared library, as fast as in a program: nothing may replace its functions at run time.
set(SHARED_CODE -fPIC -fno-semantic-interposition -fvisibility-inlines-hidden)
set(SHARED_LINK LINKER:-Bsymbolic-functions $<$<NOT:$<BOOL:${FAULTLINE_SANITIZE}>>:LINKER:--no-undefined>)

# Each folder of mechanisms is a static library: mechanisms/consensus/raft is `mechanisms.consensus.raft`.
file(GLOB_RECURSE folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR} mechanisms/*.cc)
list(TRANSFORM folders REPLACE "/[^/]*$" "")
list(PREPEND folders mechanisms/core)  # The others use its precompiled header.
list(REMOVE_DUPLICATES folders)
list(TRANSFORM folders REPLACE "/" "." OUTPUT_VARIABLE MECHANISMS)
foreach(folder target IN ZIP_LISTS folders MECHANISMS)
  file(GLOB sources ${folder}/*.cc)
  add_library(${target} STATIC ${sources})
  target_compile_options(${target} PRIVATE ${SHARED_CODE} -fvisibility=hidden)
  unite(${target})
  if(target STREQUAL "mechanisms.core")
    target_precompile_headers(${target} PRIVATE <algorithm> <functional> <map> <string> <vector> <mechanisms/core/codec.h>
                              <mechanisms/core/settings.h> <mechanisms/core/step.h>)
  else()
    target_precompile_headers(${target} REUSE_FROM mechanisms.core)
  endif()
endforeach()

# link_mechanisms(TARGET SCOPE FOLDER..): links to those folders of mechanisms/ and to the folders below them. `serving/.` is only
# the folder itself.
function(link_mechanisms target scope)
  set(patterns core interfaces ${ARGN})
  list(TRANSFORM patterns REPLACE "/\\.$" "$")
  list(TRANSFORM patterns REPLACE "/" "[.]")
  list(JOIN patterns "|" pattern)
  set(used ${MECHANISMS})
  list(FILTER used INCLUDE REGEX "^mechanisms[.](${pattern})")
  list(JOIN used "," used)
  target_link_libraries(${target} ${scope} "$<LINK_GROUP:RESCAN,${used}>")
endfunction()

# The engine: all of labs/ but the families and the gateways, which it loads when they are needed. It links to no family.
file(GLOB_RECURSE ENGINE_SOURCES CONFIGURE_DEPENDS labs/engine/*.cc labs/analysis/*.cc labs/guide/*.cc labs/output/*.cc
     labs/text/*.cc)
set(HOT_SOURCES ${ENGINE_SOURCES})
list(FILTER HOT_SOURCES INCLUDE REGEX "/labs/(engine/(world|record|timeline|outcome)|output/charts(/[a-z]+)?)/[a-z_]+\\.cc$")
list(REMOVE_ITEM ENGINE_SOURCES ${HOT_SOURCES})
add_library(hot OBJECT ${HOT_SOURCES})
target_compile_options(hot PRIVATE ${SHARED_CODE})
target_link_libraries(hot PRIVATE SQLite3::SQLite3)
# Embed the lab files in the program. This needs a separate script, because CMake lists split at semicolons.
file(GLOB_RECURSE LAB_FILES CONFIGURE_DEPENDS labs/course/*)
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/lab_files.cc
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_SOURCE_DIR}/labs/course -DOUT=${CMAKE_BINARY_DIR}/lab_files.cc
          -P ${CMAKE_SOURCE_DIR}/labs/engine/catalog/embed.cmake
  DEPENDS ${LAB_FILES} labs/engine/catalog/embed.cmake)
# The name of the build is in the engine, so that a new one links nothing else again.
file(GLOB_RECURSE ALL_SOURCES CONFIGURE_DEPENDS app/*.cc app/*.h labs/*.cc labs/*.h mechanisms/*.cc mechanisms/*.h)
file(GLOB COMMITS .git/logs/HEAD)
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/build_name.cc
  COMMAND ${CMAKE_COMMAND} -DROOT=${CMAKE_SOURCE_DIR} -DOUT=${CMAKE_BINARY_DIR}/build_name.cc
          -P ${CMAKE_SOURCE_DIR}/labs/engine/catalog/build_name.cmake
  DEPENDS ${ALL_SOURCES} ${LAB_FILES} ${COMMITS} CMakeLists.txt labs/engine/catalog/build_name.cmake)
add_library(engine SHARED ${ENGINE_SOURCES} ${CMAKE_SOURCE_DIR}/labs/gateways/gateways.cc $<TARGET_OBJECTS:hot>
            ${CMAKE_BINARY_DIR}/lab_files.cc ${CMAKE_BINARY_DIR}/build_name.cc)
set_target_properties(engine PROPERTIES OUTPUT_NAME faultline)
target_compile_options(engine PRIVATE ${COLD} ${SHARED_CODE})
target_link_options(engine PRIVATE ${SHARED_LINK})
# Asio 1.22 picks its allocator from a standard library macro whose visibility depends on include order. Fix the choice so that
# all files agree.
target_compile_definitions(engine PUBLIC ASIO_STANDALONE ASIO_NO_DEPRECATED ASIO_DISABLE_STD_ALIGNED_ALLOC)
target_link_libraries(engine PUBLIC SQLite3::SQLite3 Threads::Threads PRIVATE PkgConfig::MD4C PkgConfig::ZSTD OpenSSL::Crypto fmt::fmt ${CMAKE_DL_LIBS})
link_mechanisms(engine PRIVATE)
target_precompile_headers(engine PRIVATE <algorithm> <functional> <map> <memory> <string> <vector>
                          <labs/engine/timeline/timeline.h>)

# The whole program except main(), so that the tests can call it.
file(GLOB_RECURSE APP_SOURCES CONFIGURE_DEPENDS app/*.cc)
list(FILTER APP_SOURCES EXCLUDE REGEX "/app/main\\.cc$")
# What does not draw a run has no loop over its events or nodes, and compiles in three quarters of the time with -Og.
set(PAGE_SOURCES ${APP_SOURCES})
list(FILTER PAGE_SOURCES INCLUDE REGEX "/app/(cli|library|window/(shell|pages))/")
list(REMOVE_ITEM APP_SOURCES ${PAGE_SOURCES})
add_library(pages OBJECT ${PAGE_SOURCES})
add_library(app STATIC ${APP_SOURCES} $<TARGET_OBJECTS:pages> ${CMAKE_BINARY_DIR}/fonts.S)
target_compile_definitions(app PUBLIC FAULTLINE_VERSION="${PROJECT_VERSION}")
# determinism/compare.sh compiles this code but never runs it.
target_compile_options(app PRIVATE ${COLD} $<$<CONFIG:None>:-O0>)
# These loop over thousands of messages in each frame.
set_source_files_properties(app/window/panels/topology/traffic.cc app/window/widgets/painter.cc PROPERTIES
                            COMPILE_OPTIONS "$<$<CONFIG:Release>:-O2>;-fno-math-errno" SKIP_PRECOMPILE_HEADERS ON)
# Suppress warnings from third-party headers.
target_include_directories(app SYSTEM PUBLIC ${IMGUI_INCLUDE_DIRS})
# The headers shared by all panels take two thirds of a panel's compile time.
target_precompile_headers(app PRIVATE <algorithm> <functional> <map> <memory> <string> <thread> <vector> <imgui.h>
                          <app/window/shell/view.h>)
target_link_libraries(app PUBLIC engine nlohmann_json::nlohmann_json PkgConfig::IMGUI Freetype::Freetype glfw GL)
target_compile_definitions(pages PRIVATE $<TARGET_PROPERTY:app,COMPILE_DEFINITIONS>)
target_include_directories(pages SYSTEM PRIVATE ${IMGUI_INCLUDE_DIRS} ${FREETYPE_INCLUDE_DIRS})
target_compile_options(pages PRIVATE $<TARGET_PROPERTY:app,COMPILE_OPTIONS> $<$<CONFIG:Release>:-Og>)
target_precompile_headers(pages PRIVATE $<TARGET_PROPERTY:app,PRECOMPILE_HEADERS>)
foreach(target hot engine pages app)
  unite(${target})
endforeach()

add_executable(faultline app/main.cc)
target_link_libraries(faultline PRIVATE app)
link_mechanisms(faultline PRIVATE)

include(GNUInstallDirs)
add_subdirectory(labs/families)
include(assets/desktop/package.cmake)

if(FAULTLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
