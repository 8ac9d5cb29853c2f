# `cmake --install build` puts the program where desktops, shells and `man` look for it. `cpack --config build/CPackConfig.cmake`
# makes a Debian package of the same files, for the Debian release it runs on. Both need the target `libraries`: run app/build first.
set(desktop ${CMAKE_CURRENT_LIST_DIR})
set(share ${CMAKE_INSTALL_DATADIR})

# One search path serves the build and the installation. CMake pads a path that it must replace later with empty entries, and the
# loader takes those for the current folder.
set_target_properties(faultline PROPERTIES INSTALL_RPATH "$ORIGIN/lib;$ORIGIN/../lib/faultline" BUILD_WITH_INSTALL_RPATH ON)
install(TARGETS faultline)
install(TARGETS engine DESTINATION lib/faultline)
install(FILES ${desktop}/faultline.desktop DESTINATION ${share}/applications)
install(FILES ${desktop}/faultline-mime.xml DESTINATION ${share}/mime/packages RENAME faultline.xml)
install(FILES ${desktop}/faultline.svg DESTINATION ${share}/icons/hicolor/scalable/apps)
foreach(size 48 128)
  install(FILES ${desktop}/faultline-${size}.png DESTINATION ${share}/icons/hicolor/${size}x${size}/apps RENAME faultline.png)
endforeach()
install(FILES ${desktop}/faultline.bash DESTINATION ${share}/bash-completion/completions RENAME faultline)
install(FILES ${desktop}/faultline.zsh DESTINATION ${share}/zsh/site-functions RENAME _faultline)

# A GCC that is not the system's brings a newer C++ library. It goes beside the engine, where every program looks first.
set(gcc_notice "")
set(runtimes libstdc++.so.6 libgcc_s.so.1)
if(FAULTLINE_SANITIZE)
  list(APPEND runtimes libasan.so.8 libubsan.so.1 libtsan.so.2)
endif()
foreach(name ${runtimes})
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=${name} OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(REAL_PATH ${path} path)
  if(EXISTS ${path} AND NOT path MATCHES "^(/usr)?/lib")
    # Its own search path would lead out of this folder. A running program keeps the copy that it has.
    set(copy ${CMAKE_LIBRARY_OUTPUT_DIRECTORY}/${name})
    file(MAKE_DIRECTORY ${CMAKE_LIBRARY_OUTPUT_DIRECTORY})
    file(COPY_FILE ${path} ${copy}.new)
    file(RPATH_REMOVE FILE ${copy}.new)
    file(RENAME ${copy}.new ${copy})
    install(FILES ${copy} DESTINATION lib/faultline)
    string(APPEND gcc_notice "Faultline comes with ${name} of GCC ${CMAKE_CXX_COMPILER_VERSION}, copyright Free Software Foundation, "
           "under the GPL, version 3 or later, with the GCC Runtime Library Exception. Its source is at https://gcc.gnu.org.\n\n")
  endif()
endforeach()

# The program writes its own man page, from the texts of `--help`.
install(CODE "
  set(folder \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_MANDIR}/man1)
  file(MAKE_DIRECTORY \${folder})
  execute_process(COMMAND $<TARGET_FILE:faultline> __manual COMMAND gzip -9n OUTPUT_FILE \${folder}/faultline.1.gz COMMAND_ERROR_IS_FATAL ANY)
  file(CHMOD \${folder}/faultline.1.gz PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)")

# Fonts and header-only libraries are compiled in, and their licenses must come with every copy.
set(notices "${gcc_notice}")
foreach(package fonts-inter fonts-jetbrains-mono fonts-font-awesome libimgui-dev libstb-dev nlohmann-json3-dev libcli11-dev libtomlplusplus-dev libasio-dev
                libxxhash-dev)
  if(EXISTS /usr/share/doc/${package}/copyright)
    file(READ /usr/share/doc/${package}/copyright notice)
    string(APPEND notices "Faultline contains parts of the Debian package ${package}:\n\n${notice}\n\n")
  endif()
endforeach()
file(WRITE ${CMAKE_BINARY_DIR}/copyright "${notices}")
install(FILES ${CMAKE_BINARY_DIR}/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})

# Desktops read these indexes. For a Debian package, dpkg's triggers update them.
install(CODE [[
  if(NOT CMAKE_INSTALL_PREFIX MATCHES "/_CPack_Packages/" AND NOT DEFINED ENV{DESTDIR})
    execute_process(COMMAND update-mime-database ${CMAKE_INSTALL_PREFIX}/share/mime ERROR_QUIET)
    execute_process(COMMAND update-desktop-database ${CMAKE_INSTALL_PREFIX}/share/applications ERROR_QUIET)
  endif()]])

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DIRECTORY ${CMAKE_BINARY_DIR})
set(CPACK_PACKAGE_CONTACT "Faultline maintainers <maintainers@faultline.example>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Run, break and understand distributed systems")
set(CPACK_PACKAGE_DESCRIPTION "Faultline runs clusters of real implementations: Raft, replication, caches,
load balancers and circuit breakers. Cut links, crash nodes and skew clocks
by hand, see what happens, and keep every run to replay, compare or export it.")
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION education)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "g++ (>= 4:16), cmake (>= 4.4), ninja-build, libgtest-dev")  # For `faultline new-family`.
set(CPACK_PRE_BUILD_SCRIPTS ${desktop}/debian.cmake)
include(CPack)
