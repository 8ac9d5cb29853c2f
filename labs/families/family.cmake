# How a library becomes one that the engine loads (labs/engine/catalog/libraries.h). Families outside the repository use this too.

# publish_library(TARGET NAME FOLDER [DESCRIPTORS FILE..] [FUZZ FILE..]): writes FOLDER/NAME.txt now, with the names of the kinds in
# these descriptors and of these fuzz targets, so that the engine knows what to ask for. The target `library.NAME` builds TARGET and
# puts it there as NAME.so, in one step, so that a running program never sees half of it.
function(publish_library target name folder)
  cmake_parse_arguments(ARG "" "" "DESCRIPTORS;FUZZ" ${ARGN})
  set(list "")
  set(sorts kind fuzz)
  set(arguments ARG_DESCRIPTORS ARG_FUZZ)
  foreach(sort files IN ZIP_LISTS sorts arguments)
    foreach(file ${${files}})
      file(READ ${file} text)
      # The key metrics of a descriptor have names too, and come after its own.
      string(REGEX REPLACE "\\.key_metrics =[^;]*" "" text "${text}")
      string(REGEX MATCHALL "\\.name = \"[^\"]+\"" names "${text}")
      list(TRANSFORM names REPLACE ".*\"(.*)\"" "${sort} \\1\n")
      string(APPEND list ${names})
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    endforeach()
  endforeach()
  file(CONFIGURE OUTPUT ${folder}/${name}.txt CONTENT "${list}")
  add_custom_command(OUTPUT ${folder}/${name}.so DEPENDS ${target} COMMENT "Publishing ${name}"
    COMMAND ${CMAKE_COMMAND} -E copy $<TARGET_FILE:${target}> ${folder}/${name}.new
    COMMAND ${CMAKE_COMMAND} -E rename ${folder}/${name}.new ${folder}/${name}.so)
  add_custom_target(library.${name} ALL DEPENDS ${folder}/${name}.so)
endfunction()
