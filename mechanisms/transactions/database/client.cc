#include "mechanisms/transactions/database/client.h"

#include "mechanisms/serving/messages.h"
#include "mechanisms/transactions/database/database.h"

namespace transactions {
namespace {

// One of `count` accounts or lists, counting from 0, with the load's skew and hot keys.
std::uint64_t pick_index(clients::LoadSettings load, std::uint32_t count,
                         clients::OperationGenerator& source, core::Rng& rng) {
  load.keys = count;
  std::uint64_t number = 0;
  core::parse(source.draw_key(rng, load).substr(1), number);
  return number % count;
}

// The payer follows the load's shape; the payee is any other account.
std::string make_transfer(const ClientSettings& settings, clients::OperationGenerator& source,
                          core::Rng& rng) {
  const std::uint64_t from = pick_index(settings.load, settings.accounts, source, rng),
                      to = (from + 1 + rng.below(settings.accounts - 1)) % settings.accounts;
  const std::string amount = std::to_string(1 + rng.below(9)),
                    update(core::name_of(settings.update));
  const std::string account = "a" + std::to_string(from + 1), other = "a" + std::to_string(to + 1);
  const std::string reads =
      settings.update == UpdateStyle::change ? "get " + account + " get " + other + " " : "";
  return reads + update + " " + account + " -" + amount + " " + update + " " + other + " " + amount;
}

std::string make_audit(const ClientSettings& settings) {
  std::string text;
  for (std::uint32_t i = 1; i <= settings.accounts; ++i) text += " get a" + std::to_string(i);
  return text;
}

// A list is read as a whole, so sessions move on to new ones after some time.
constexpr std::uint64_t kTransactionsWithAList = 20;

std::string make_list_transaction(const ClientSettings& settings, core::Rng& rng,
                                  clients::OperationGenerator& source, std::uint64_t serial,
                                  std::uint64_t life) {
  const std::uint64_t first = 1 + serial / kTransactionsWithAList * settings.load.keys;
  std::string text;
  for (std::uint64_t left = 1 + rng.below(3); left > 0; --left) {
    const std::string key =
        "l" + std::to_string(first + pick_index(settings.load, settings.load.keys, source, rng));
    text += rng.chance(settings.load.reads)
                ? " list " + key
                : " append " + key + " " + source.value(life, settings.load.value_bytes);
  }
  return text;
}

}  // namespace

std::string ClientSettings::conflict() const {
  const std::string& hot = load.hot_keys;
  const bool numbered =
      hot.size() > 1 && hot[0] == 'k' && hot.find_first_not_of("k0123456789.") == std::string::npos;
  return hot.empty() || numbered
             ? ""
             : "`hot_keys` takes k0 for the first account or list, or a range such as k0..k2";
}

void ClientProtocol::begin(core::Step& step, Session& session) {
  if (session.process == 0) {
    session.process =
        static_cast<std::uint64_t>(id_) << clients::kSessionBits | step.numbers->take();
    session.own.serial = 0;
  }
  ++session.own.serial;
  session.operation = clients::make_operation_id(session.process, session.own.serial);
  session.own.accesses = parse_accesses(session.wants.value);
  session.own.life = session.own.latest_life = lives_[home_node(session)];
  // Any node can run any transaction, so an outdated table only costs messages.
  constexpr core::Duration kRefresh = std::chrono::seconds(1);
  if (!settings.range_cache || (table_requested_at_ && step.now < *table_requested_at_ + kRefresh))
    return;
  table_requested_at_ = step.now;
  step.send(target(step, session), serving::AskTable{});
}

core::NodeId ClientProtocol::home_node(const Session& session) const {
  return settings.load.only_server != 0 ? core::NodeId(settings.load.only_server)
                                        : home_shard(session.own.accesses, databases_);
}

core::NodeId ClientProtocol::target(core::Step&, const Session& session) const {
  if (settings.load.only_server != 0) return home_node(session);
  const auto& accesses = session.own.accesses;
  const auto first = std::find_if(accesses.begin(), accesses.end(), [](const Access& access) {
    return !access.is_application_step();
  });
  if (settings.range_cache && first != accesses.end()) {
    const partitioning::Shard* const range =
        table_.find(partitioning::point_of(table_.order, first->key));
    if (range != nullptr && std::count(databases_.begin(), databases_.end(), range->owner) > 0)
      return range->owner;
  }
  return leaders_.leader_of(home_node(session));
}

bool ClientProtocol::can_retry(const Session& session) {
  table_ = {};
  leaders_.on_timeout(home_node(session), session.target, databases_);
  return true;
}

TransactionRequest ClientProtocol::request(const Session& session) const {
  return {session.process, session.own.serial, session.own.life, session.own.accesses};
}

clients::ReplyAction ClientProtocol::on_receive(core::Step&, core::NodeId from,
                                                const TransactionReply& m, Session& session) {
  leaders_.on_reply(home_node(session), from);
  switch (m.ending) {
    case TransactionStatus::committed:
      return clients::ReplyAction::end(core::Outcome::ok, to_edn(m.seen, session.operation));
    case TransactionStatus::aborted:
      // A database forgets its aborts when it restarts, so a later life may be running the
      // transaction again.
      return m.life < session.own.latest_life ? clients::ReplyAction{}
                                              : clients::ReplyAction::end(core::Outcome::failed);
    case TransactionStatus::expired:
      return clients::ReplyAction::end(core::Outcome::unknown);
    case TransactionStatus::restarted:
      break;
  }
  // Earlier attempts can no longer start, so it is safe to retry.
  lives_[home_node(session)] = session.own.life = m.life;
  session.own.latest_life = std::max(session.own.latest_life, m.life);
  session.target = from;  // The request may have been forwarded.
  return {clients::ReplyAction::Next::elsewhere, core::kNobody, {}};
}

clients::KvOperation ClientProtocol::draw(const Settings& now, core::Step& step,
                                          clients::OperationGenerator& source,
                                          const Session& session, std::uint64_t life) const {
  const double kind = step.rng->uniform01();
  const std::string text =
      kind < now.transfers ? make_transfer(now, source, *step.rng)
      : kind < now.transfers + now.audits
          ? make_audit(now)
          : make_list_transaction(now, *step.rng, source, session.own.serial, life);
  return {core::Function::txn, "", text, ""};
}

std::optional<std::string> ClientProtocol::parse_command(const std::vector<std::string>& tokens,
                                                         clients::KvOperation& into) const {
  if (tokens.empty() || tokens[0] != "txn") return std::nullopt;
  for (std::size_t i = 1; i < tokens.size(); ++i)
    into.value += (i > 1 ? " " : "") + clients::quote_word(tokens[i]);
  into.function = core::Function::txn;
  return parse_accesses(into.value).empty() ? clients::format_expected_commands(kAdminCommands)
                                            : "";
}

}  // namespace transactions
