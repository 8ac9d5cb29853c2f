#include "tests/support/document.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "tests/support/paths.h"

namespace docs {
namespace {

namespace fs = std::filesystem;

std::string anchor_of(const std::string& heading) {
  std::string anchor;
  for (const unsigned char c : heading.substr(heading.find(' ') + 1)) {
    if (c == ' ') anchor += '-';
    else if (std::isalnum(c) || c == '-' || c == '_') anchor += static_cast<char>(std::tolower(c));
  }
  return anchor;
}

void add_links(const std::string& line, std::vector<std::string>& links) {
  bool in_code = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '`') in_code = !in_code;
    if (!in_code && line.compare(i, 2, "](") == 0)
      links.push_back(line.substr(i + 2, line.find(')', i) - i - 2));
  }
}

}  // namespace

std::string CodeBlock::file_name() const {
  const std::size_t at = info.find(" file=");
  return at == std::string::npos ? "" : info.substr(at + 6);
}

std::vector<Command> CodeBlock::commands() const {
  std::vector<Command> all;
  for (const std::string& line : program::lines_of(text)) {
    if (!all.empty() && all.back().text.ends_with('\\')) all.back().text += "\n" + line;
    else if (!line.empty() && !line.starts_with('#')) all.push_back({.text = line});
  }
  for (Command& command : all)
    if (const std::size_t at = command.text.find("exit ", command.text.find(" #"));
        at != std::string::npos)
      command.exit_code = std::stoi(command.text.substr(at + 5));
  return all;
}

std::vector<std::string> document_paths() {
  std::vector<std::string> paths{"README.md", "SECURITY.md"};
  for (const auto& entry : fs::directory_iterator(source_path("assets/docs")))
    if (entry.path().extension() == ".md")
      paths.push_back("assets/docs/" + entry.path().filename().string());
  std::ranges::sort(paths);
  return paths;
}

Document read_document(const std::string& path) {
  Document document;
  std::string fence;  // Not empty inside a block.
  for (const std::string& line : program::lines_of(program::text_of(source_path(path)))) {
    if (!fence.empty()) {
      if (line == fence) fence.clear();
      else document.blocks.back().text += line + "\n";
    } else if (line.starts_with("```")) {
      fence = line.substr(0, line.find_first_not_of('`'));
      document.blocks.push_back({.info = line.substr(fence.size()), .text = ""});
    } else if (line.starts_with('#')) {
      document.anchors.insert(anchor_of(line));
    } else {
      add_links(line, document.links);
    }
  }
  return document;
}

std::string test_name(const std::string& path) {
  std::string name = fs::path(path).stem();
  std::ranges::replace(name, '-', '_');
  return path == "assets/docs/README.md" ? "contents" : name;
}

ReaderShell::ReaderShell() {
  fs::create_directory(folder_ / "app");
  fs::create_symlink(faultline_path(), folder_ / "app/run");
  fs::copy(source_path("assets"), folder_ / "assets", fs::copy_options::recursive);
}

void ReaderShell::follow(const CodeBlock& block) const {
  if (!block.file_name().empty()) folder_.file(block.file_name(), block.text);
  if (block.info != "sh") return;
  for (const Command& command : block.commands()) expect_works(command);
}

void ReaderShell::expect_works(const Command& command) const {
  const program::Ran ran = program::run({"bash", "-c", command.text}, how());
  EXPECT_EQ(ran.code, command.exit_code) << command.text << "\n" << ran.out << ran.err;
}

program::How ReaderShell::how() const {
  program::How how;
  how.folder = folder_.path();
  how.environment = {"PATH=" + build_path() + ":" + std::getenv("PATH"), "HOME=" + folder_.path()};
  return how;
}

}  // namespace docs
