#include "labs/engine/world/kind_of.h"

#include "mechanisms/core/check.h"

namespace world {
namespace {

// `range 7 / AppendEntries` -> `range / AppendEntries`
std::string without_numbers(std::string_view name) {
  std::string plain;
  while (true) {
    const std::size_t end = name.find(core::kInside);
    if (end == name.npos) return plain += name;
    const std::string_view part = name.substr(0, end);
    plain += part.substr(0, part.find_last_not_of("0123456789") + 1);
    if (plain.ends_with(' ')) plain.pop_back();
    plain += core::kInside;
    name.remove_prefix(end + core::kInside.size());
  }
}

}  // namespace

std::string detail::printed(void (*print)(core::BytesView, core::TextWriter&), core::BytesView bytes, const core::Names& names,
                            core::TextWriter::Unpack unpack) {
  std::string text;
  core::TextWriter out(text, names, unpack);
  try {
    print(bytes, out);
  } catch (const core::Malformed& error) { return std::string(kMalformed) + error.what(); }
  return text;
}

Kind::Kind(const core::Descriptor& declared, core::TextWriter::Unpack unpack)
    : descriptor(declared), name(declared.name), help(declared.summary), unpack_(unpack) {}

Kind::~Kind() = default;

void Kind::add_types(Use use, const std::string& prefix, std::span<const KnownType> types) {
  for (const KnownType& type : types) {
    types_.push_back({use, use == Use::insides ? prefix : prefix + std::string(type.name), type});
    if (use == Use::write) writes.push_back(types_.back().name);
    if (use == Use::message) messages.push_back(types_.back().name);
    if (use == Use::message && prefix.empty()) understands.push_back(type.id);
  }
}

void Kind::add_timers(const std::string& prefix, std::span<const std::string_view> words) {
  for (const auto word : words) timers.push_back(prefix + std::string(word));
}

void Kind::classify_parts(const std::vector<std::string>& auxiliary) {
  const auto counts = [&](const std::string& type) {
    return std::ranges::none_of(auxiliary, [&](const std::string& prefix) { return type.starts_with(prefix); });
  };
  has_parts = std::ranges::any_of(messages, [&](const std::string& type) { return core::in_part(type) && counts(type); });
}

std::vector<std::string> Kind::guarantees(std::size_t nodes) const {
  std::vector<std::string> all;
  for (const std::string_view guarantee : descriptor.guarantees) {
    if (guarantee.empty()) continue;
    std::string& text = all.emplace_back(guarantee);
    for (const auto& [place, number] : {std::pair<std::string_view, std::size_t>{"{majority}", nodes / 2 + 1}, {"{all}", nodes}})
      if (const auto at = text.find(place); at != std::string::npos) text.replace(at, place.size(), std::to_string(number));
  }
  return all;
}

bool Kind::is_retry_timer(std::string_view timer) const { return std::ranges::count(retry_timers, without_numbers(timer)) > 0; }

std::string Kind::check_setting(std::string_view setting, std::string_view value) const {
  for (const auto& info : settings)
    if (info.name == setting) return try_setting(setting, value);
  std::vector<std::string> known;
  for (const auto& info : settings) known.push_back(info.name);
  const std::string near = core::nearest(setting, known);
  return name + " has no setting `" + std::string(setting) + "`" + (near.empty() ? "" : ", did you mean `" + near + "`?");
}

std::optional<std::string> Kind::text_of(Use use, std::string_view type, core::BytesView bytes, const core::Names& names) const {
  const std::string wanted = without_numbers(type);
  const auto found =
      std::find_if(types_.begin(), types_.end(), [&](const Listed& one) { return one.use == use && one.name == wanted; });
  if (found == types_.end()) return std::nullopt;
  return detail::printed(found->type.print, bytes, names, unpack_);
}

std::optional<std::string> Kind::message_text(std::string_view type, core::BytesView bytes, const core::Names& names) const {
  return text_of(Use::message, type, bytes, names);
}

bool Kind::has_insides(core::TypeId type) const {
  return std::any_of(types_.begin(), types_.end(), [&](const Listed& listed) {
    return listed.use == Use::insides && listed.name.empty() && listed.type.id == type;
  });
}

core::TypeId Kind::message_id(std::string_view type) const {
  const auto found =
      std::find_if(types_.begin(), types_.end(), [&](const Listed& one) { return one.use == Use::message && one.name == type; });
  CHECK(found != types_.end());
  return found->type.id;
}

std::optional<std::string> Kind::write_text(std::string_view type, core::BytesView bytes, const core::Names& names) const {
  return text_of(Use::write, type, bytes, names);
}

std::optional<std::string> Kind::insides_text(std::string_view part, core::BytesView bytes, const core::Names& names) const {
  return text_of(Use::insides, part.empty() ? "" : std::string(part) + std::string(core::kInside), bytes, names);
}

}  // namespace world
