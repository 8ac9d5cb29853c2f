// The few events of a run that a filter picks, such as what its checks have reported.
#pragma once
#include "labs/engine/record/event.h"

namespace review {

class KeptEvents : public record::Listener {
 public:
  struct Entry {
    record::Event event;
    core::Bytes body;
    std::string text() const { return {body.begin(), body.end()}; }
  };
  using Filter = bool (*)(const record::Event&);

  explicit KeptEvents(Filter filter) : filter_(filter) {}
  void on_name(record::NameId id, std::string_view name) override {
    if (id >= names_.size()) names_.resize(id + 1);
    names_[id] = name;
  }
  void on_event(const record::Event& event, core::BytesView body) override {
    if (filter_(event)) entries_.push_back({event, {body.begin(), body.end()}});
  }

  const std::vector<Entry>& all() const { return entries_; }
  // The first of that type, or of any. Null if there is none.
  const Entry* find(record::EventKind kind, std::string_view type = {}) const {
    for (const Entry& entry : entries_)
      if (entry.event.kind == kind && (type.empty() || names_[entry.event.type] == type))
        return &entry;
    return nullptr;
  }

 private:
  Filter filter_;
  std::vector<std::string> names_;
  std::vector<Entry> entries_;
};

}  // namespace review
