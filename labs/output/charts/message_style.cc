#include "labs/output/charts/message_style.h"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labs/engine/catalog/kinds.h"

namespace charts {
namespace {

// Neighbors in a list of messages are often a request and its reply: they must differ most.
constexpr std::size_t kOrder[] = {1, 4, 0, 2, 3, 5, 7};
constexpr std::size_t kOrders = sizeof kOrder / sizeof *kOrder;

// Each color with each glyph once. Two neighbors share a glyph for as long as that is possible.
MessageStyle style_at(std::size_t place) {
  constexpr std::size_t kGlyphs = 5;
  static const std::vector<MessageStyle> styles = [] {
    std::vector<MessageStyle> all;
    std::set<std::pair<std::size_t, std::size_t>> seen;
    for (std::size_t i = 0; all.size() < kOrders * kGlyphs; ++i)
      if (seen.emplace(i % kOrders, i / 2 % kGlyphs).second)
        all.push_back({kOrder[i % kOrders], static_cast<Glyph>(i / 2 % kGlyphs)});
    return all;
  }();
  return styles[place % styles.size()];
}

// The most frequent message in most mechanisms gets the plainest style.
DashPattern dash_of_glyph(Glyph glyph, bool answer) {
  switch (glyph) {
    case Glyph::disc:
      return answer ? DashPattern{2, 3} : DashPattern{11, 3};
    case Glyph::square:
      return answer ? DashPattern{5, 3} : DashPattern{};
    case Glyph::diamond:
      return answer ? DashPattern{3, 6} : DashPattern{16, 4};
    case Glyph::triangle:
      return answer ? DashPattern{2, 8} : DashPattern{4, 5};
    case Glyph::ring:
      return answer ? DashPattern{1.5f, 6} : DashPattern{6, 6};
  }
  return {};
}

using StyleIndexMap = std::map<std::string, std::size_t, std::less<>>;

// Its own, and the replies that it sends to its client library.
std::vector<std::string_view> messages_around(const world::Kind& kind) {
  std::vector<std::string_view> messages(kind.messages.begin(), kind.messages.end());
  if (kind.library != nullptr)
    messages.insert(messages.begin(), kind.library->replies.begin(), kind.library->replies.end());
  return messages;
}

// A mechanism's servers and clients handle different messages, some shared with other mechanisms.
// Messages that can appear in the same picture must differ, so each gets the first slot that is
// free in all mechanisms that use it.
StyleIndexMap assign_style_indexes() {
  std::map<std::string_view, std::set<std::string_view>> mechanisms_of, messages_of;
  for (const auto* kind : catalog::kinds_and_forms())
    for (const std::string_view message : messages_around(*kind)) {
      mechanisms_of[message].insert(kind->mechanism);
      messages_of[kind->mechanism].insert(message);
    }
  StyleIndexMap places;
  for (const auto* kind : catalog::kinds_and_forms())
    for (const std::string_view message : messages_around(*kind)) {
      if (places.contains(message)) continue;
      std::set<std::size_t> taken;
      for (const auto mechanism : mechanisms_of[message])
        for (const auto other : messages_of[mechanism])
          if (const auto it = places.find(other); it != places.end()) taken.insert(it->second);
      std::size_t place = 0;
      while (taken.contains(place)) ++place;
      places.emplace(message, place);
    }
  return places;
}

// Also for the message of a part, such as `range 7 / AppendReply`.
bool is_declared_reply(std::string_view name) {
  thread_local std::set<std::string_view> replies;
  thread_local std::size_t kinds = 0;  // Families are loaded while the window is open.
  if (const auto& all = catalog::kinds_and_forms(); kinds != all.size()) {
    kinds = all.size();
    for (const auto* kind : all)
      for (const world::Kind* const part : {kind, kind->library})
        if (part != nullptr) replies.insert(part->replies.begin(), part->replies.end());
  }
  if (const auto part = name.rfind(core::kInside); part != name.npos)
    name.remove_prefix(part + core::kInside.size());
  return replies.contains(name);
}

}  // namespace

MessageStyle style_of_message(std::string_view name) {
  thread_local StyleIndexMap places;
  thread_local std::size_t kinds = 0;  // Families are loaded while the window is open.
  if (kinds != catalog::kinds_and_forms().size()) {
    kinds = catalog::kinds_and_forms().size();
    places = assign_style_indexes();
  }
  if (const auto it = places.find(name); it != places.end()) return style_at(it->second);
  std::size_t letters = 0;  // A run from a newer version: any stable number will do.
  for (const char c : name) letters = letters * 31 + static_cast<unsigned char>(c);
  return style_at(letters);
}

DashPattern dash_of_message(std::string_view name) {
  return dash_of_glyph(style_of_message(name).glyph, is_declared_reply(name));
}

}  // namespace charts
