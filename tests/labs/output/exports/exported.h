// Runs to export, and ways to export them and read the result.
#pragma once
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "labs/output/exports/exports.h"
#include "tests/labs/engine/record/made_run.h"

namespace exports {

inline std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

inline std::string content(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

inline ExportResult exported(const record::Recording& run, const char* format,
                             const std::string& path, Range range = {}) {
  return export_recording(run, {find_format(format), path, false, range});
}

inline std::map<record::EventKind, std::size_t> counted(const record::Recording& run) {
  std::map<record::EventKind, std::size_t> kinds;
  run.visit(0, run.size(), [&](const record::Event& e, core::BytesView) { ++kinds[e.kind]; });
  return kinds;
}

// Names and texts with characters that are special to some reader.
inline std::unique_ptr<record::Recording> hostile_run() {
  auto header = record::made_header();
  const std::vector<std::string> evil{"a;b", "end", "x\"y\\z", "<b>&'", "#35; %%{init}%%"};
  for (std::size_t i = 0; i < header.nodes.size(); ++i)
    header.nodes[i].name = evil[i % evil.size()];
  header.lab = "</script><script>alert(1)</script> \"lab\"";
  auto run = std::make_unique<record::Recording>(header);
  run->on_name(1, "Type;\"<->\\\n#");
  record::Event e;
  for (std::uint32_t i = 1; i <= 40; ++i) {
    e.id = i;
    e.at = core::Time(core::Duration(i * 1000));
    e.type = 1;
    e.node = static_cast<core::NodeId>(1 + i % 5);
    e.peer = static_cast<core::NodeId>(1 + (i + 1) % 5);
    constexpr record::EventKind kKinds[] = {record::EventKind::note, record::EventKind::send,
                                            record::EventKind::deliver, record::EventKind::send,
                                            record::EventKind::drop};
    e.kind = kKinds[i % 5];
    e.ref = i - 1;
    if (e.kind == record::EventKind::deliver) std::swap(e.node, e.peer);
    run->on_event(e, record::bytes_of("; --> end\n\"" + std::to_string(i) + "\x01\xff</script>"));
  }
  return run;
}

inline std::string plain(const record::Recording&, const record::Event&, core::BytesView body) {
  return record::text_of(body);
}

inline std::size_t written(const record::Recording& recording, const char* format,
                           const std::string& path, bool force = false, Range range = {}) {
  ExportRequest request{find_format(format), path, force, range};
  request.body_text = plain;
  return export_recording(recording, request).events;
}

// A run with one note per text.
inline std::unique_ptr<record::Recording> noting(const std::vector<std::string>& texts,
                                                 record::RunHeader header = record::made_header()) {
  auto recording = std::make_unique<record::Recording>(std::move(header));
  record::tell_names(*recording);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    record::Event event;
    event.at = core::Time(core::Duration(static_cast<std::int64_t>(i) * 1000));
    event.id = i + 1;
    event.kind = record::EventKind::note;
    event.node = 2;
    recording->on_event(event, record::bytes_of(texts[i]));
  }
  return recording;
}

inline std::vector<nlohmann::json> json_lines(const std::string& path) {
  std::vector<nlohmann::json> lines;
  std::ifstream in(path);
  for (std::string line; std::getline(in, line);) lines.push_back(nlohmann::json::parse(line));
  return lines;
}

}  // namespace exports
