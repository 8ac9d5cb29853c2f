#include "tests/labs/golden/script.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <regex>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace golden {

using record::EventKind;

namespace {

std::string joined(const std::vector<std::string>& words, std::size_t from = 0) {
  std::string all;
  for (std::size_t i = from; i < words.size(); ++i) all += (i > from ? " " : "") + words[i];
  return all;
}

// Omits members with empty values.
std::string in_short(std::string text) {
  static const std::regex nothing(R"(\w+=(0s|0|""|\[\]|\{\}|none|nobody|false|0\.0) ?(?=[\w}]))");
  static const std::regex empty(R"(\w+=\w+\{\} ?)"), gap(R"( \})");
  text = std::regex_replace(text, nothing, "");
  text = std::regex_replace(text, empty, "");
  return std::regex_replace(text, gap, "}");
}

std::string operation_text(const core::Invocation& o) {
  std::string all = core::text(o.function) + (o.key.empty() ? "" : " " + o.key);
  if (!o.expected.empty()) all += " " + o.expected;
  return all + (o.value.empty() ? "" : " " + o.value);
}

}  // namespace

std::vector<std::string> Script::run(const std::string& line) {
  printed_.clear();
  Words words = core::split_words(line);
  const bool quiet = words[0] == "quiet";
  if (quiet) words.erase(words.begin());
  by_hand_ = commanded_ = false;
  if (!own_word(words)) give(quiet ? line.substr(6) : line);
  if (quiet)
    std::erase_if(printed_, [](const std::string& text) { return !text.starts_with("***"); });
  return printed_;
}

bool Script::own_word(const Words& words) {
  const std::string& verb = words[0];
  core::Duration time{};
  if (verb == "group") add_group(words);
  else if (verb == "wait" && words.size() == 2 && core::parse(words[1], time))
    world().run_for(time);
  else if (verb == "deliver" && words.size() == 1) deliver_all();
  else if (verb == "talk" && words.size() == 3) {
    const auto between = [&](const std::string& a, const std::string& b) {
      const std::size_t before = sent_.size();
      if (std::none_of(sent_.begin(), sent_.end(), [&](const auto& entry) {
            return entry.second.starts_with(a + " -> " + b + " ");
          }))
        return false;
      give("deliver " + a + " " + b);
      return before != 0;
    };
    while (between(words[1], words[2]) || between(words[2], words[1])) {}
  } else if (verb == "elect" && words.size() == 2) {
    give("jump " + world().nodes()[one(words[1]) - 1].group + " +10s");
    give("fire " + words[1] + " election");
    deliver_all();
  } else if (verb == "ask") ask(words);
  else if (verb == "show") show(words);
  else if (verb == "disk" && words.size() == 3 && words[2] != "full" && words[2] != "ok")
    disk(words);
  else if (verb == "messages") {
    for (const auto& [id, text] : sent_) print(text);
    if (sent_.empty()) print("nothing is on its way");
  } else return false;
  return true;
}

void Script::add_group(Words words) {
  ASSERT_EQ(world_, nullptr) << "groups come first";
  world::Group group{words.at(1), catalog::find_kind(words.at(2)), 1, {}, {}};
  ASSERT_NE(group.kind, nullptr) << words[2];
  bool to = false;
  for (std::size_t i = 3; i < words.size(); ++i) {
    const auto equals = words[i].find('=');
    std::uint64_t count = 0;
    if (words[i] == "->") to = true;
    else if (to) group.to.push_back(words[i]);
    else if (equals != std::string::npos)
      group.settings.emplace_back(words[i].substr(0, equals), words[i].substr(equals + 1));
    else if (core::parse(words[i], count)) group.count = count;
    else ADD_FAILURE() << "what is `" << words[i] << "`?";
  }
  system_.groups.push_back(std::move(group));
}

world::SimulatedWorld& Script::world() {
  if (world_) return *world_;
  EXPECT_FALSE(system_.groups.empty()) << "begin with `group NAME KIND COUNT`";
  world::connect_groups(system_);
  for (const world::Group& group : system_.groups)
    for (const auto& [name, value] : group.settings)
      EXPECT_EQ(group.kind->check_setting(name, value), "");
  world_ = std::make_unique<world::SimulatedWorld>(system_, 1);
  world_->add_listener(this);
  return *world_;
}

core::NodeNames Script::names() const {
  std::vector<std::string> all;
  for (const auto& info : world_->nodes()) all.push_back(info.name);
  return core::NodeNames(std::move(all));
}

core::NodeId Script::one(const std::string& who) { return world().select({who}).at(0); }

void Script::give(const std::string& command) {
  world().run_until(world().now());
  by_hand_ = command.starts_with("deliver");
  commanded_ = true;
  const std::size_t before = printed_.size();
  try {
    world().apply(command);
    settle();
  } catch (const world::BadCommand& bad) {
    // If no message is held there, nothing is delivered.
    if (printed_.size() == before && !command.starts_with("deliver") &&
        !command.starts_with("drop"))
      print(bad.what());
  }
}

// The world's own `deliver` covers only the messages held now. Messages that they cause may be held
// again.
void Script::deliver_all() {
  for (settle(); !sent_.empty();) {
    const std::size_t before = sent_.size();
    const std::uint64_t first = sent_.begin()->first;
    give("deliver");
    // On links that are not clogged.
    if (!sent_.empty() && sent_.size() == before && sent_.begin()->first == first) return;
  }
}

void Script::ask(const Words& words) {
  const auto& nodes = world().nodes();
  const bool named = words.size() > 3 && words[2] == "by";
  const auto client = std::find_if(nodes.begin(), nodes.end(), [&](const auto& info) {
    return named ? info.name == words[3] : world_->kind(info.id).takes_operations;
  });
  ASSERT_NE(client, nodes.end()) << "there is no client";
  const std::string only = std::to_string(one(words.at(1)));
  const std::string setting =
      world::connection_prefix(nodes[one(words[1]) - 1].group) + "only_server";
  if (world_->kind(client->id).check_setting(setting, "1").empty() &&
      world_->setting(client->id, setting) != only)
    give("set " + client->name + " " + setting + "=" + only);
  give("send " + client->name + " " + joined(words, named ? 4 : 2));
}

void Script::show(const Words& words) {
  std::vector<std::string> members;
  world::NodeSelector who;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto& all = world().nodes();
    const bool node = std::any_of(all.begin(), all.end(), [&](const auto& n) {
      return n.name == words[i] || n.group == words[i];
    });
    (node ? who : members).push_back(words[i]);
  }
  for (const core::NodeId id : world().select(who)) {
    const world::AnyNode* node = world_->node(id);
    if (node == nullptr) {
      print(name(id) + ": down");
      continue;
    }
    core::Bytes bytes;
    node->insides("", bytes);
    std::string text = in_short(world_->kind(id).insides_text("", bytes, names()).value_or(""));
    text = text.substr(text.find('{') + 1);
    if (!text.empty()) text.pop_back();
    if (!members.empty()) {
      std::string some;
      for (const auto& member : members) {
        const std::regex wanted("(^| )" + member + R"(=(\[[^\]]*\]|\w+\{[^}]*\}|[^ ]*))");
        std::smatch found;
        if (std::regex_search(text, found, wanted))
          some += (some.empty() ? "" : " ") + member + "=" + found[2].str();
      }
      text = some;
    }
    print(name(id) + ": " + std::string(node->role_info().role) +
          (text.empty() ? "" : ", " + text));
  }
}

void Script::disk(const Words& words) {
  const std::string key = '"' + words[2] + '"';
  const auto about = [&](const std::string& write) {
    return write.starts_with(words[2]) || write.find(key) != std::string::npos;
  };
  for (const core::NodeId id : world().select({words[1]})) {
    const auto& all = written_[id];
    const auto last = std::find_if(all.rbegin(), all.rend(), about);
    print(name(id) + ": " + (last == all.rend() ? "nothing" : *last));
  }
}

// --- Events.

void Script::on_name(record::NameId id, std::string_view name) { words_[id] = name; }

std::string Script::message_text(const record::Event& e, const std::string& type,
                                 core::BytesView body) const {
  const world::Kind& reader =
      world::message_reader(world_->kind(e.node), world_->kind(e.peer), type);
  return reader.message_text(type, body, names()).value_or(type);
}

void Script::on_event(const record::Event& e, core::BytesView body) {
  const std::string text(body.begin(), body.end()), type = words_[e.type];
  const std::string who = e.node == core::kNobody ? "" : name(e.node);
  switch (e.kind) {
    case EventKind::send:
      sent_[e.id] = who + " -> " + name(e.peer) + " " + in_short(message_text(e, type, body));
      break;
    case EventKind::deliver:
      if (by_hand_) print(sent_[e.ref]);
      sent_.erase(e.ref);
      break;
    case EventKind::drop:
      if (by_hand_ && sent_.count(e.ref) != 0) print(sent_[e.ref] + ": lost, " + type);
      sent_.erase(e.ref);
      break;
    case EventKind::persist:
      written_[e.node].push_back(
          in_short(world_->kind(e.node).disk_write_text(type, body, names()).value_or(type)));
      break;
    case EventKind::note:
    case EventKind::refuse:
      print("    " + who + ": " + text);
      break;
    case EventKind::show: {
      const std::string epoch = e.value > 0
                                    ? " of " + std::string(world_->kind(e.node).epoch_word) + " " +
                                          core::text(static_cast<std::uint64_t>(e.value))
                                    : "";
      std::string& role = roles_[e.node];
      if (role != type + epoch && (!role.empty() || by_hand_))
        print("    " + who + ": " + type + epoch);
      role = type + epoch;
      break;
    }
    case EventKind::invoke:
      if (commanded_) asked_[e.ref] = operation_text(core::decode<core::Invocation>(body));
      break;
    case EventKind::complete: {
      if (asked_.count(e.ref) == 0) break;  // The client issued this on its own, not the script.
      const auto done = core::decode<core::Completion>(body);
      std::string result =
          std::string(core::name_of(done.outcome)) + (done.value ? " " + *done.value : "");
      for (const auto& sibling : done.siblings) result += " | " + sibling;
      print(who + ": " + asked_[e.ref] + ": " + result +
            (done.version.empty() ? "" : " at " + done.version));
      asked_.erase(e.ref);
      break;
    }
    case EventKind::violation:
      if (broken_.empty()) broken_ = text;
      print("*** broken: " + text);
      break;
    default:
      break;
  }
}

}  // namespace golden
