#include "labs/engine/world/kind_of.h"

#include "mechanisms/core/check.h"

namespace world {
namespace {

// `range 7 / AppendEntries` -> `range / AppendEntries`
std::string strip_part_numbers(std::string_view name) {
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

std::string detail::print_to_string(void (*print)(core::BytesView, core::TextWriter&),
                                    core::BytesView bytes, const core::NodeNames& names,
                                    core::TextWriter::Unpack unpack) {
  std::string text;
  core::TextWriter out(text, names, unpack);
  try {
    print(bytes, out);
  } catch (const core::Malformed& error) {
    return std::string(kMalformed) + error.what();
  }
  return text;
}

Kind::Kind(const core::Descriptor& declared, core::TextWriter::Unpack unpack)
    : descriptor(declared), name(declared.name), help(declared.summary), unpack_(unpack) {}

Kind::~Kind() = default;

void Kind::register_settings(std::vector<core::SettingInfo> declared) {
  for (core::SettingInfo& info : declared)
    (info.table ? setting_tables : settings).push_back(std::move(info));
}

void Kind::register_types(TypeRole use, const std::string& prefix,
                          std::span<const TypeInfo> types) {
  for (const TypeInfo& type : types) {
    types_.push_back(
        {use, use == TypeRole::insides ? prefix : prefix + std::string(type.name), type});
    if (use == TypeRole::write) writes.push_back(types_.back().name);
    if (use == TypeRole::message) messages.push_back(types_.back().name);
    if (use == TypeRole::message && type.is_reply) replies.push_back(type.name);
    if (use == TypeRole::message && prefix.empty()) understands.push_back(type.id);
  }
}

void Kind::set_transport(const Kind& kind) {
  transport = &kind;
  for (const RegisteredType& type : kind.types_)
    if (type.use == TypeRole::message) types_.push_back(type);
  messages.insert(messages.end(), kind.messages.begin(), kind.messages.end());
  replies.insert(replies.end(), kind.replies.begin(), kind.replies.end());
  metrics.insert(metrics.end(), kind.metrics.begin(), kind.metrics.end());
}

void Kind::register_timers(const std::string& prefix, std::span<const std::string_view> names) {
  for (const auto word : names) timers.push_back(prefix + std::string(word));
}

void Kind::classify_parts(const std::vector<std::string>& auxiliary) {
  const auto counts = [&](const std::string& type) {
    return std::ranges::none_of(
        auxiliary, [&](const std::string& prefix) { return type.starts_with(prefix); });
  };
  has_parts = std::ranges::any_of(
      messages, [&](const std::string& type) { return core::is_part_name(type) && counts(type); });
}

std::vector<std::string> Kind::guarantees(std::size_t nodes) const {
  std::vector<std::string> result;
  for (const std::string_view guarantee : descriptor.guarantees) {
    if (guarantee.empty()) continue;
    std::string& text = result.emplace_back(guarantee);
    for (const auto& [place, number] :
         {std::pair<std::string_view, std::size_t>{"{majority}", nodes / 2 + 1}, {"{all}", nodes}})
      if (const auto at = text.find(place); at != std::string::npos)
        text.replace(at, place.size(), std::to_string(number));
  }
  return result;
}

bool Kind::relays(core::TypeId request) const {
  return std::ranges::count(relayed, request, &Request::type) > 0;
}

bool Kind::has_admin_command(std::string_view command_line) const {
  const auto verb = [](std::string_view words) { return words.substr(0, words.find(' ')); };
  return std::ranges::any_of(admin_commands, [&](const core::AdminCommand& command) {
    return verb(command.form) == verb(command_line);
  });
}

bool Kind::is_retry_timer(std::string_view timer) const {
  return std::ranges::count(retry_timers, strip_part_numbers(timer)) > 0;
}

bool Kind::is_hedge_timer(std::string_view timer) const {
  return std::ranges::count(hedge_timers, strip_part_numbers(timer)) > 0;
}

std::string Kind::check_setting(std::string_view setting, std::string_view value) const {
  for (const auto& info : settings)
    if (info.name == setting) return setting_error(setting, value);
  for (const auto& table : setting_tables)
    if (setting.starts_with(table.name + ".")) return setting_error(setting, value);
  std::vector<std::string> valid_names;
  for (const auto& info : settings) valid_names.push_back(info.name);
  const std::string near = core::closest_match(setting, valid_names);
  return name + " has no setting `" + std::string(setting) + "`" +
         (near.empty() ? "" : ", did you mean `" + near + "`?");
}

std::optional<std::string> Kind::text_of(TypeRole use, std::string_view type, core::BytesView bytes,
                                         const core::NodeNames& names) const {
  const std::string wanted = strip_part_numbers(type);
  const auto found = std::find_if(types_.begin(), types_.end(), [&](const RegisteredType& item) {
    return item.use == use && item.name == wanted;
  });
  if (found == types_.end()) return std::nullopt;
  return detail::print_to_string(found->type.print, bytes, names, unpack_);
}

std::optional<std::string> Kind::message_text(std::string_view type, core::BytesView bytes,
                                              const core::NodeNames& names) const {
  return text_of(TypeRole::message, type, bytes, names);
}

bool Kind::has_insides(core::TypeId type) const {
  return std::any_of(types_.begin(), types_.end(), [&](const RegisteredType& listed) {
    return listed.use == TypeRole::insides && listed.name.empty() && listed.type.id == type;
  });
}

std::optional<core::Picture> Kind::layer_picture(std::string_view, core::BytesView) const {
  return std::nullopt;
}

core::TypeId Kind::message_id(std::string_view type) const {
  const auto found = std::find_if(types_.begin(), types_.end(), [&](const RegisteredType& item) {
    return item.use == TypeRole::message && item.name == type;
  });
  CHECK(found != types_.end());
  return found->type.id;
}

std::optional<std::string> Kind::disk_write_text(std::string_view type, core::BytesView bytes,
                                                 const core::NodeNames& names) const {
  return text_of(TypeRole::write, type, bytes, names);
}

std::optional<std::string> Kind::insides_text(std::string_view part, core::BytesView bytes,
                                              const core::NodeNames& names) const {
  return text_of(TypeRole::insides,
                 part.empty() ? "" : std::string(part) + std::string(core::kInside), bytes, names);
}

const Kind& message_reader(const Kind& sender, const Kind& receiver, std::string_view type) {
  const bool is_for_library = sender.library != nullptr && receiver.calls_interfaces() &&
                              std::ranges::count(sender.library->messages, type) > 0;
  return is_for_library ? *sender.library : receiver;
}

}  // namespace world
