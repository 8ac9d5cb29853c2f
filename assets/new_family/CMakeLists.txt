# ./run configures and builds this, in build/. Every .cc file here is part of the library, or of the
# tests if it ends in _test.cc.
cmake_minimum_required(VERSION 4.4)
project(token-ring LANGUAGES CXX)
find_package(Faultline REQUIRED)
faultline_add_family(token-ring)
