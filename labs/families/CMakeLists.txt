# The libraries that the engine loads: one for each family, and one for the gateways. The target `libraries` builds them all.
include(family.cmake)
add_custom_target(libraries)
set(PUBLISHED ${CMAKE_LIBRARY_OUTPUT_DIRECTORY}/families)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})

function(add_loaded_library target name)
  target_compile_options(${target} PRIVATE ${COLD} ${SHARED_CODE})
  target_link_options(${target} PRIVATE ${SHARED_LINK})
  target_link_libraries(${target} PRIVATE engine)
  set_target_properties(${target} PROPERTIES PREFIX "" OUTPUT_NAME ${name} INSTALL_RPATH "$ORIGIN/..")
  unite(${target})
  publish_library(${target} ${name} ${PUBLISHED} ${ARGN})
  add_dependencies(libraries library.${name})
  install(TARGETS ${target} DESTINATION lib/faultline/families)
  install(FILES ${PUBLISHED}/${name}.txt DESTINATION lib/faultline/families)
endfunction()

# add_family(NAME FOLDER..): mechanisms/NAME and labs/families/NAME, with the other folders of mechanisms/ that they use. The linker
# reports one that is missing.
function(add_family name)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${name}/*.cc)
  file(GLOB_RECURSE descriptors CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/mechanisms/${name}/descriptors.h)
  add_library(family.${name} MODULE ${sources})
  target_compile_options(family.${name} PRIVATE -fvisibility=hidden)
  link_mechanisms(family.${name} PRIVATE ${name} ${ARGN})
  add_loaded_library(family.${name} ${name} DESCRIPTORS ${descriptors} FUZZ ${CMAKE_CURRENT_SOURCE_DIR}/${name}/fuzz/targets.cc)
endfunction()

set(AGREEMENT consensus/. consensus/raft consensus/paxos consensus/store partitioning/. traffic)
set(SERVING serving/. balancing resilience caching/paths membership/. partitioning/. traffic)

add_family(caching ${SERVING})
add_family(consensus partitioning/. time/clocks traffic)
add_family(coordination ${AGREEMENT} membership/. resilience)
add_family(editing time/clocks)
add_family(membership ${SERVING} time/clocks)
add_family(messaging ${AGREEMENT})
add_family(partitioning ${AGREEMENT} ${SERVING})
add_family(replication ${AGREEMENT} membership/. storage/engine storage/sketches time/clocks)
add_family(serving ${SERVING})
add_family(storage ${SERVING})
add_family(streams ${SERVING} storage/sketches)
add_family(time)
add_family(transactions ${AGREEMENT} ${SERVING} time/ntp)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/labs/gateways/*.cc)
list(REMOVE_ITEM sources ${CMAKE_SOURCE_DIR}/labs/gateways/gateways.cc)
add_library(gateways SHARED ${sources})  # Not a module: its tests link to it.
link_mechanisms(gateways PRIVATE ${AGREEMENT} consensus/broadcast membership/gossip replication/crdt replication/multi_leader time/clocks)
target_precompile_headers(gateways PRIVATE <labs/gateways/gateways.h>)
add_loaded_library(gateways gateways)

include(external.cmake)
