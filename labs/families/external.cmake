# What a family outside the repository needs, in the build folder and in the package: FaultlineConfig.cmake, a few static libraries and
# the files that `faultline new-family` copies, all beside the engine's library; and the headers.
get_target_property(engine_folder engine LIBRARY_OUTPUT_DIRECTORY)

set(archives mechanisms.core mechanisms.core.containers mechanisms.core.local_store mechanisms.core.local_store.engine
             mechanisms.core.local_store.filters mechanisms.core.timing mechanisms.interfaces mechanisms.interfaces.store)
set_target_properties(${archives} PROPERTIES ARCHIVE_OUTPUT_DIRECTORY ${engine_folder})
install(TARGETS ${archives} DESTINATION lib/faultline)
foreach(folder mechanisms/core mechanisms/interfaces labs/engine/catalog labs/engine/record labs/engine/world labs/analysis/check
               labs/analysis/fuzz labs/analysis/trials labs/engine/outcome)
  install(DIRECTORY ${CMAKE_SOURCE_DIR}/${folder}/ DESTINATION include/faultline/${folder} FILES_MATCHING PATTERN *.h)
endforeach()

if(FAULTLINE_SANITIZE)
  set(SANITIZER_FLAG -fsanitize=${FAULTLINE_SANITIZE})
endif()
set(HEADER_FOLDER ${CMAKE_SOURCE_DIR})
configure_file(FaultlineConfig.cmake.in ${engine_folder}/FaultlineConfig.cmake @ONLY)
set(HEADER_FOLDER ../../include/faultline)
configure_file(FaultlineConfig.cmake.in installed/FaultlineConfig.cmake @ONLY)
configure_file(compiler.cmake ${engine_folder}/compiler.cmake COPYONLY)
configure_file(family.cmake ${engine_folder}/family.cmake COPYONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/installed/FaultlineConfig.cmake compiler.cmake family.cmake DESTINATION lib/faultline)

file(CREATE_LINK ${CMAKE_SOURCE_DIR}/assets/new_family ${engine_folder}/new_family SYMBOLIC)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/assets/new_family DESTINATION lib/faultline PATTERN run
        PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
