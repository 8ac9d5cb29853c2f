#include "mechanisms/messaging/events/order_service.h"

#include "mechanisms/messaging/arrivals.h"

namespace events {

void OrderService::start(core::Step& step) {
  step.persist(SaveStartCount{++data_.starts});
  log_.seek(step, data_.next);
  relay_outbox(step);
  schedule_order(step);
  if (hosts_service(ServiceKind::orders)) report_overdue_orders(step);
}

void OrderService::on_settings(core::Step& step, const Settings& settings) {
  // Changes commit in order: a later one would move the read position past these.
  if (std::exchange(settings_, settings).publish != settings.publish)
    for (const OrderChange& made : unpublished_)
      if (!data_.was_handled(made.order, made.cause)) commit_change(step, made);
  schedule_order(step);
}

void OrderService::schedule_order(core::Step& step) const {
  if (hosts_service(ServiceKind::orders))
    messaging::schedule_arrival(step, TimerKind::order, settings_.rate);
}

void OrderService::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::audit) return report_overdue_orders(step);
  place_order(step);
  schedule_order(step);
}

std::string OrderService::on_admin_command(core::Step& step, std::string_view command_line) {
  if (command_line != "order") return "expected `order`";
  if (!hosts_service(ServiceKind::orders))
    return "orders are placed at " + roster_.names.display_name(roster_.peers.front());
  place_order(step);
  return "";
}

void OrderService::place_order(core::Step& step) {
  commit_and_queue_event(step,
                         {"o" + std::to_string(data_.starts) + "." + std::to_string(++orders_),
                          OrderStage::requested, OrderStage::placed, step.now});
  relay_outbox(step);
}

void OrderService::on_message(core::Step& step, core::NodeId, const messaging::PollReply& m) {
  if (!log_.accept_reply(step, m)) return;
  for (const messaging::Record& event : m.records) handle_event(step, event);
  log_.record_processed(step, m.records);
  relay_outbox(step);
  log_.read(step, m.next);
}

const ReactionRule* OrderService::reaction_to(OrderStage cause) const {
  for (const ReactionRule& reaction : kReactions)
    if (reaction.cause == cause && hosts_service(reaction.service)) return &reaction;
  return nullptr;
}

bool OrderService::is_duplicate(const std::string& order, OrderStage cause) const {
  return data_.was_handled(order, cause) ||
         std::any_of(unpublished_.begin(), unpublished_.end(), [&](const OrderChange& made) {
           return made.cause == cause && made.order == order;
         });
}

void OrderService::handle_event(core::Step& step, const messaging::Record& event) {
  OrderStage cause{};
  const ReactionRule* const reaction =
      core::parse(event.value, cause) ? reaction_to(cause) : nullptr;
  if (reaction == nullptr) return;
  if (is_duplicate(event.key, cause) && !settings_.flaws.skip_inbox) return step.count(kDuplicates);
  if (reaction->service == ServiceKind::orders && !data_.open.contains(event.key) &&
      !is_duplicate(event.key, OrderStage::requested)) {
    step.count(kPhantoms);
    step.refuse("has no record of order " + event.key);
  }
  const OrderStage result =
      step.rng->chance(settings_.failures) ? reaction->failure : reaction->success;
  commit_and_queue_event(step, {event.key, cause, result, step.now, event.offset + 1});
}

void OrderService::commit_and_queue_event(core::Step& step, OrderChange made) {
  made.outbox = settings_.publish == PublishMode::outbox;
  if (settings_.publish != PublishMode::before_commit) commit_change(step, made);
  unpublished_.push_back(std::move(made));
}

void OrderService::commit_change(core::Step& step, const OrderChange& made) {
  if (made.result == OrderStage::placed) step.count(kPlaced);
  if (const auto open = data_.open.find(made.order);
      made.result == OrderStage::closed && open != data_.open.end()) {
    step.count(kClosed);
    step.timing(kOrderTime, core::to_ms(step.now - open->second));
  }
  step.log(made.order + " " + core::text(made.result));
  step.persist(made);
  data_.apply(made);
}

// One batch at a time, so that events reach the log in the order of their changes.
void OrderService::relay_outbox(core::Step& step) {
  step.gauge(kOutbox, static_cast<double>(data_.outbox.size()));
  if (log_.in_flight() > 0 || unpublished_.empty()) return;
  std::vector<messaging::Message> batch;
  for (const OrderChange& made : unpublished_) {
    batch.push_back({made.order, core::text(made.result)});
    if (made.outbox) ++rows_in_flight_;
    if (batch.size() == LogClient::kBatch) break;
  }
  log_.append(step, std::move(batch));
  if (settings_.flaws.trim_on_send) trim_outbox(step);
}

void OrderService::on_message(core::Step& step, core::NodeId, const messaging::ProduceReply& m) {
  const std::size_t published = log_.in_flight();
  if (!log_.accept_reply(step, m)) return;
  for (std::size_t i = 0; i < published; ++i) {
    if (const OrderChange& made = unpublished_.front(); !data_.was_handled(made.order, made.cause))
      commit_change(step, made);
    unpublished_.pop_front();
  }
  trim_outbox(step);
  relay_outbox(step);
}

void OrderService::trim_outbox(core::Step& step) {
  if (rows_in_flight_ == 0) return;
  const TrimOutbox trim{std::exchange(rows_in_flight_, 0)};
  step.persist(trim);
  data_.apply(trim);
}

void OrderService::report_overdue_orders(core::Step& step) {
  const auto late = std::count_if(data_.open.begin(), data_.open.end(), [&](const auto& order) {
    return step.now - order.second > settings_.overdue;
  });
  overdue_ = late > 0;
  step.gauge(kOverdue, static_cast<double>(late));
  step.set_timer(TimerKind::audit, std::chrono::milliseconds(100));
}

OrderService::Insides OrderService::insides() const {
  Insides shown{data_.changes, unpublished_.size(), data_.open.size()};
  for (const OrderChange& made :
       std::span(data_.recent).last(std::min<std::size_t>(data_.recent.size(), 4)))
    shown.newest.push_back(made.order + " " + core::text(made.result));
  return shown;
}

core::RoleInfo OrderService::role_info() const {
  const std::size_t place = roster_.self - roster_.peers.front();
  if (place >= names(ServiceKind{}).size()) return {"idle"};
  return {overdue_ ? "overdue" : names(ServiceKind{})[place]};
}

}  // namespace events
