#include "labs/catalog/kinds.h"

#include <utility>

#include "labs/catalog/families.h"
#include "labs/catalog/kinds/families.h"
#include "labs/catalog/part_picture.h"

namespace catalog {

namespace {

const auto& listed_families() {
  static const auto owned = [] {
    std::vector<std::pair<std::string_view, KindList>> all;
    all.emplace_back("consensus", consensus_kinds());
    all.emplace_back("election", election_kinds());
    all.emplace_back("membership", membership_kinds());
    all.emplace_back("messaging", messaging_kinds());
    all.emplace_back("replication", replication_kinds());
    all.emplace_back("serving", serving_kinds());
    all.emplace_back("storage", storage_kinds());
    all.emplace_back("streams", stream_kinds());
    all.emplace_back("time", time_kinds());
    all.emplace_back("transactions", transaction_kinds());
    all.emplace_back("coordination", coordination_kinds());
    return all;
  }();
  return owned;
}

// `range 7 / paxos` -> `range / paxos / `
std::string prefix_of_part(std::string_view part) {
  std::string prefix;
  for (const char c : part)
    if (c < '0' || c > '9') prefix += c;
    else if (prefix.ends_with(' ')) prefix.pop_back();
  return prefix += core::kInside;
}

}  // namespace

void add_kind(KindList& list, const world::Kind* owned) { list.emplace_back().kind.reset(owned); }

void add_part(KindList& list, const std::string& prefix, core::Picture (*picture)(core::BytesView)) {
  list.back().parts.push_back({prefix, picture});
}

core::Picture part_picture(const world::Kind& kind, std::string_view part, core::BytesView bytes) {
  const std::string prefix = prefix_of_part(part);
  try {
    for (const auto& family : listed_families())
      for (const ListedKind& listed : family.second)
        for (const ListedKind::Part& one : listed.parts)
          if (listed.kind.get() == &kind && one.prefix == prefix) return one.picture(bytes);
  } catch (const core::Malformed&) {}
  return {};
}

const std::vector<Family>& families() {
  static const auto seen = [] {
    std::vector<Family> list;
    for (const auto& [name, kinds_of_it] : listed_families()) {
      list.push_back({name, {}});
      for (const auto& one : kinds_of_it) list.back().kinds.push_back(one.kind.get());
    }
    return list;
  }();
  return seen;
}

const std::vector<const world::Kind*>& kinds() {
  static const auto all = [] {
    std::vector<const world::Kind*> list;
    for (const auto& family : families()) list.insert(list.end(), family.kinds.begin(), family.kinds.end());
    return list;
  }();
  return all;
}

const world::Kind* find_kind(std::string_view name) {
  for (const auto* one : kinds())
    if (one->name == name) return one;
  return nullptr;
}

}  // namespace catalog
