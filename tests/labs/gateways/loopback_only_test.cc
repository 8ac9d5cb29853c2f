// As SECURITY.md promises: with every gateway open, the kernel reports that this process listens
// only on 127.0.0.1.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "visitor.h"

namespace {

std::set<std::string> own_sockets() {
  std::set<std::string> inodes;
  for (const auto& file : std::filesystem::directory_iterator("/proc/self/fd")) {
    std::error_code closed;  // For the listing's own descriptor.
    const std::string target = std::filesystem::read_symlink(file.path(), closed).string();
    if (target.starts_with("socket:[")) inodes.insert(target.substr(8, target.size() - 9));
  }
  return inodes;
}

// The address that this process listens on for each port, in the kernel's format.
std::map<std::uint16_t, std::string> listening() {
  const std::set<std::string> own = own_sockets();
  std::map<std::uint16_t, std::string> all;
  for (const char* table : {"/proc/self/net/tcp", "/proc/self/net/tcp6"}) {
    std::ifstream in(table);
    std::string line, slot, local, remote, state, queues, timer, retransmits, user, timeout, inode;
    std::getline(in, line);
    while (in >> slot >> local >> remote >> state >> queues >> timer >> retransmits >> user >>
               timeout >> inode &&
           std::getline(in, line))
      if (state == "0A" && own.contains(inode))
        all[static_cast<std::uint16_t>(std::stoul(local.substr(local.find(':') + 1), nullptr,
                                                  16))] = local.substr(0, local.find(':'));
  }
  return all;
}

TEST(LoopbackOnly, ARunWithAllItsGatewaysListensAt127001AndNowhereElse) {
  const auto before = listening();
  world::System system = visits::raft_of_three();  // Plus backends for the other gateways.
  system.groups.push_back({"locks", catalog::find_kind("coordination"), 1, {}, {}});
  system.groups.push_back({"brokers", catalog::find_kind("broker"), 1, {}, {}});
  system.groups.push_back(
      {"via", catalog::find_kind("users"), 1, {"brokers"}, {{"active", "off"}}});
  system.groups.push_back({"topics", catalog::find_kind("topic-broker"), 1, {}, {}});
  system.groups.push_back(
      {"publishers", catalog::find_kind("users"), 1, {"topics"}, {{"active", "off"}}});
  system.groups.push_back(
      {"guests", catalog::find_kind("users"), 1, {"locks"}, {{"active", "false"}}});
  system.groups.push_back({"registry", catalog::find_kind("registry"), 1, {}, {}});
  visits::Town town{system};
  std::set<std::uint16_t> gateways;
  for (const auto& protocol : gateways::protocols()) gateways.insert(town.open(protocol.name));
  auto all = listening();
  for (const auto& [port, address] : before) all.erase(port);
  for (const std::uint16_t port : gateways) EXPECT_TRUE(all.contains(port)) << port;
  EXPECT_EQ(all.size(), gateways.size() + town.world.nodes().size());
  for (const auto& [port, address] : all) EXPECT_EQ(address, "0100007F") << port;
}

TEST(LoopbackOnly, NoGatewayOpensAnywhereElse) {
  for (const std::string address : {"0.0.0.0", "192.168.1.2", "[::]", "::", "*", "", "example.org"})
    for (const auto& protocol : gateways::protocols())
      EXPECT_THROW(gateways::parse_open_request(protocol.name + ":" + address + ":7000"),
                   world::BadCommand)
          << address;
  EXPECT_EQ(gateways::parse_open_request("resp:127.0.0.1:7000").port, 7000);
}

}  // namespace
