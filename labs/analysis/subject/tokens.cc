// `tokens`: the last two JWTs that nodes have sent with their requests, decoded side by side.
#include "labs/analysis/subject/event_fold.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/interfaces/token/jwt.h"
#include "mechanisms/serving/messages.h"

namespace subject {
namespace {

// In the order of the board's rows.
std::array<std::string, 5> token_fields(const security::Token& token) {
  return {
      token.algorithm, token.claims.subject, strings::join_list(token.claims.audiences),
      strings::join_list(token.claims.roles),
      token.signature.empty() ? "empty" : strings::format_count(token.signature.size(), "byte")};
}

class LatestTokens {
 public:
  void apply(const Scene& scene, const record::Event& event, core::BytesView body) {
    if (event.kind != record::EventKind::send || !scene.has(event.node) ||
        scene.run.name(event.type) != serving::Request::kTypeName)
      return;
    const auto request = core::decode<serving::Request>(body);
    const std::string_view header = request.header(interfaces::kAuthorization);
    if (header.empty()) return;
    const std::string text(header.substr(header.find(' ') + 1));  // After the scheme.
    if (const auto known = std::ranges::find(sent_, text, &Sent::text); known != sent_.end()) {
      known->last = event.at;
      return;
    }
    if (sent_.size() == kRemembered) forget_stalest(sent_);
    sent_.push_back({.text = text, .last = event.at});
  }

  Board board(const Scene&) const {
    Board board{.summary = "Anybody can read the header and the claims.",
                .rows = {{.name = "alg", .note = "header"},
                         {.name = "sub", .note = "claim"},
                         {.name = "aud", .note = "claim"},
                         {.name = "roles", .note = "claim"},
                         {.name = "signature"}}};
    std::vector<Sent> shown = sent_;
    while (shown.size() > kShown) forget_stalest(shown);
    for (const Sent& sent : shown)
      if (security::Token token; security::parse_token(sent.text, token).empty())
        add_column(board, token);
    return board.columns.empty() ? Board{.summary = "No token has been sent yet."} : board;
  }

 private:
  static constexpr std::size_t kShown = 2;
  static constexpr std::size_t kRemembered = 8;  // So that a token in steady use keeps its column.
  struct Sent {
    std::string text;
    core::Time last;
  };

  static void forget_stalest(std::vector<Sent>& all) {
    all.erase(std::ranges::min_element(all, {}, &Sent::last));
  }

  // What differs from the first column stands out.
  static void add_column(Board& board, const security::Token& token) {
    board.columns.push_back({.text = board.columns.empty() ? "first token" : "later token"});
    const auto fields = token_fields(token);
    for (std::size_t i = 0; i < fields.size(); ++i) {
      std::vector<Tile>& tiles = board.rows[i].tiles;
      const bool differs = !tiles.empty() && tiles.front().text != fields[i];
      tiles.push_back(
          {.text = fields[i], .tone = differs ? Tone::pending : Tone::plain, .tooltip = fields[i]});
    }
  }

  std::vector<Sent> sent_;  // In the order of their first use.
};

}  // namespace

BoardBuilder tokens_builder() { return EventFold<LatestTokens>(); }

}  // namespace subject
