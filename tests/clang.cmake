# The toolchain file of the builds with clang: the sanitizers, libFuzzer, and the second compiler of determinism/compare.sh. clang
# gets the C++ library of the project's GCC, because Debian's lacks much of C++23.
set(CMAKE_CXX_COMPILER clang++-22)
set(gcc c++)
if("$ENV{CXX}" MATCHES "(^|[-/])g\\+\\+")
  set(gcc $ENV{CXX})
endif()
execute_process(COMMAND ${gcc} -print-file-name=libstdc++.so OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
cmake_path(GET library PARENT_PATH gcc_folder)
file(REAL_PATH ${gcc_folder} gcc_folder)
set(CMAKE_CXX_FLAGS_INIT "--gcc-install-dir=\"${gcc_folder}\"")
set(CMAKE_BUILD_RPATH ${gcc_folder})
