# Writes OUT, a source file that defines what build_name.h declares, for the project in ROOT.
# Run as a script: cmake -DROOT= -DOUT= -P.
set(places app labs mechanisms CMakeLists.txt)
set(name "")
set(changes unknown)
if(EXISTS ${ROOT}/.git)
  execute_process(COMMAND git rev-parse --short=8 HEAD WORKING_DIRECTORY ${ROOT} OUTPUT_VARIABLE name
                  OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND git --no-optional-locks status --porcelain -- ${places} WORKING_DIRECTORY ${ROOT}
                  OUTPUT_VARIABLE changes ERROR_QUIET)
endif()
if(name STREQUAL "" OR NOT changes STREQUAL "")
  file(GLOB_RECURSE files RELATIVE ${ROOT} ${ROOT}/app/* ${ROOT}/labs/* ${ROOT}/mechanisms/*)
  set(hashes "")
  foreach(file CMakeLists.txt ${files})
    file(MD5 ${ROOT}/${file} hash)
    string(APPEND hashes ${hash})
  endforeach()
  string(MD5 hash "${hashes}")
  string(SUBSTRING ${hash} 0 8 hash)
  string(APPEND name +${hash})
endif()
file(WRITE ${OUT} "#include \"labs/engine/catalog/build_name.h\"\n\nstd::string_view catalog::build_name() { return \"${name}\"; }\n")
