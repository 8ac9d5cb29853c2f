#include "app/window/panels/topology/name_cache.h"

#include <algorithm>

#include "labs/engine/catalog/kinds.h"

namespace window {

static bool understands(const world::Kind* kind, const std::string& message) {
  return kind != nullptr && std::ranges::count(kind->messages, message) > 0;
}

void NameCache::catch_up(const record::Recording& run, std::size_t rows) {
  for (std::size_t id = names_.size(); id < run.names(); ++id) {
    NameEntry& name = names_.emplace_back();
    name.text = run.name(static_cast<record::NameId>(id));
    name.style = style_of_message(name.text);
    for (const auto& node : run.header().nodes) {
      const auto* kind = catalog::find_kind(node.kind);
      if (kind == nullptr ||
          (!understands(kind, name.text) && !understands(kind->library, name.text)))
        continue;
      name.message = true;
      break;
    }
  }
  // The legend lists only message types that were sent, so it is stable for most of a run.
  const std::size_t end = std::min(rows, run.size()),
                    begin = end > read_rows_ + 20'000 ? end - 20'000 : std::min(read_rows_, end);
  run.visit(begin, end, [&](const record::Event& e, core::BytesView) {
    if (e.kind == record::EventKind::send && e.type < names_.size()) names_[e.type].sent = true;
  });
  read_rows_ = std::max(read_rows_, end);
}

record::NameId NameCache::find(std::string_view text) const {
  for (std::size_t i = 1; i < names_.size(); ++i)
    if (names_[i].text == text) return static_cast<record::NameId>(i);
  return 0;
}

}  // namespace window
