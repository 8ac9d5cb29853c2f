#include "labs/engine/world/layers/layered_node.h"

#include <algorithm>

namespace world {

template <class Handler>
void LayeredNode::run(core::Step& step, bool is_for_layer, const Handler& handler) {
  begin_step(step);
  if (is_for_layer) as_layer(step, [&] { handler(*layer_); });
  else handler(*inner_);
  end_step(step);
}

void LayeredNode::start(core::Step& step) {
  run(step, false, [&](AnyNode& node) { node.start(step); });
}

bool LayeredNode::on_message(core::Step& step, std::string_view part, core::NodeId from,
                             core::TypeId type, core::BytesView message) {
  bool understood = false;
  run(step, std::ranges::count(kind_->layer().understands, type) > 0,
      [&](AnyNode& node) { understood = node.on_message(step, part, from, type, message); });
  return understood;
}

void LayeredNode::on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                           std::uint64_t key) {
  const bool is_for_layer = part == kind_->part();
  run(step, is_for_layer,
      [&](AnyNode& node) { node.on_timer(step, is_for_layer ? "" : part, timer_kind, key); });
}

std::string LayeredNode::on_admin_command(core::Step& step, std::string_view command_line) {
  std::string error;
  run(step, kind_->layer().has_admin_command(command_line),
      [&](AnyNode& node) { error = node.on_admin_command(step, command_line); });
  return error;
}

std::string LayeredNode::set(core::Step& step, std::string_view setting, std::string_view value) {
  std::string error;
  run(step, kind_->is_layer_setting(setting),
      [&](AnyNode& node) { error = node.set(step, setting, value); });
  return error;
}

std::uint64_t LayeredNode::on_operation(core::Step& step, clients::KvOperation operation) {
  std::uint64_t id = 0;
  run(step, false, [&](AnyNode& node) { id = node.on_operation(step, std::move(operation)); });
  return id;
}

void LayeredNode::set_connection(core::Step& step, std::size_t connection, std::string_view setting,
                                 std::string_view value) {
  run(step, false, [&](AnyNode& node) { node.set_connection(step, connection, setting, value); });
}

std::string LayeredNode::get(std::string_view setting) const {
  return (kind_->is_layer_setting(setting) ? layer_ : inner_)->get(setting);
}

std::optional<core::RoleInfo> LayeredNode::insides(std::string_view part, core::Bytes& out) const {
  return part == kind_->part() ? layer_->insides("", out) : inner_->insides(part, out);
}

}  // namespace world
