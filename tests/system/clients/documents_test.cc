// The manual's examples in which real clients talk to a gateway.
#include <gtest/gtest.h>

#include "tests/support/document.h"
#include "tests/system/clients/open_gateways.h"

namespace docs {
namespace {

// The first command of the block opens a gateway, and the others are its clients.
std::vector<CodeBlock> server_blocks() {
  std::vector<CodeBlock> all;
  for (const std::string& path : document_paths())
    for (const CodeBlock& block : read_document(path).blocks)
      if (block.info == "sh server") all.push_back(block);
  return all;
}

struct DocumentedGateway : testing::TestWithParam<std::size_t> {};

TEST_P(DocumentedGateway, ServesItsClients) {
  const std::vector<Command> commands = server_blocks()[GetParam()].commands();
  SCOPED_TRACE(commands.front().text);
  const ReaderShell shell;
  program::Beside server({"bash", "-c", "exec " + commands.front().text + " 2>&1"}, shell.how());
  const auto printed = [&](const std::string& text) { return program::has(server.output(), text); };
  ASSERT_TRUE(eventually([&] { return printed(" open at ") || printed("in use"); }))
      << server.output();
  // The examples use well-known ports, and their clients must not write to somebody's real server.
  if (!printed(" open at ")) GTEST_SKIP() << server.output();
  for (std::size_t i = 1; i < commands.size(); ++i) shell.expect_works(commands[i]);
}

INSTANTIATE_TEST_SUITE_P(, DocumentedGateway,
                         testing::Range(std::size_t{0}, server_blocks().size()));

}  // namespace
}  // namespace docs
