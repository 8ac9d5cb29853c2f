// The filter parser. Errors include their position and a suggestion.
#include <algorithm>

#include "labs/engine/timeline/filter_impl.h"
#include "labs/text/strings.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace timeline {
namespace {

constexpr std::size_t kMaxExpression = 1000;  // std::regex needs more stack for each character.

struct Token {
  enum Kind : std::uint8_t { word, quoted, regular, open, close, minus } what = word;
  std::string text;
  std::size_t at = 0, length = 0;
};

struct ParseError {
  FilterError error;
};
[[noreturn]] void throw_parse_error(std::size_t at, std::size_t length, std::string message) {
  throw ParseError{{at, length, std::move(message)}};
}
[[noreturn]] void throw_parse_error(const Token& token, std::string message) {
  throw_parse_error(token.at, token.length, std::move(message));
}

std::string did_you_mean(const std::string& near, const std::string& before = "") {
  return near.empty() ? "" : ", did you mean `" + before + near + "`?";
}

// Text between two delimiters, `"` or `/`, which a backslash escapes.
Token scan_delimited(std::string_view text, std::size_t at, char mark, Token::Kind kind) {
  Token token{kind, "", at, 0};
  std::size_t i = at + 1;
  for (; i < text.size() && text[i] != mark; ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) {
      if (text[i + 1] != mark) token.text += text[i];
      ++i;
    }
    token.text += text[i];
  }
  if (i >= text.size())
    throw_parse_error(at, text.size() - at,
                      mark == '/' ? "the regular expression is missing its closing `/`"
                                  : "the closing `\"` is missing");
  token.length = i + 1 - at;
  return token;
}

std::vector<Token> tokenize(std::string_view text) {
  std::vector<Token> tokens;
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i];
    if (c == ' ' || c == '\t' || c == '\n') {
      ++i;
      continue;
    }
    if (c == '(' || c == ')')
      tokens.push_back({c == '(' ? Token::open : Token::close, std::string(1, c), i, 1});
    else if (c == '-' && i + 1 < text.size() && text[i + 1] != ' ')
      tokens.push_back({Token::minus, "-", i, 1});
    else if (c == '/') tokens.push_back(scan_delimited(text, i, '/', Token::regular));
    else if (c == '"') tokens.push_back(scan_delimited(text, i, '"', Token::quoted));
    else {
      Token token{Token::word, "", i, 0};
      std::size_t end = i;
      for (; end < text.size() && text[end] != ' ' && text[end] != '\t' && text[end] != '\n' &&
             text[end] != '(' && text[end] != ')';) {
        // `name="two words"`: quotes within a word preserve its spaces.
        if (text[end] == '"') {
          const Token inner = scan_delimited(text, end, '"', Token::quoted);
          token.text += inner.text;
          end += inner.length;
        } else {
          token.text += text[end++];
        }
      }
      token.length = end - i;
      tokens.push_back(token);
    }
    i += tokens.back().length;
  }
  return tokens;
}

}  // namespace

class FilterParser {
 public:
  FilterParser(std::string_view text, const record::Recording& recording)
      : recording_(recording), tokens_(tokenize(text)), length_(text.size()) {}

  static Filter make_filter(const record::Recording& recording, BodyDecoder decode,
                            FilterNode root) {
    Filter filter;
    filter.impl_ =
        std::make_shared<Filter::Impl>(Filter::Impl{recording, std::move(decode), std::move(root)});
    return filter;
  }
  bool is_empty() const { return tokens_.empty(); }
  FilterNode parse_all() {
    FilterNode root = parse_or(0);
    if (at_ < tokens_.size()) throw_parse_error(tokens_[at_], "this `)` closes nothing");
    return root;
  }

 private:
  // Deeper than any real filter, but too shallow to overflow the stack.
  static constexpr int kDeepest = 60;

  bool at_end() const { return at_ >= tokens_.size(); }
  bool at_word(std::string_view word) const {
    return !at_end() && tokens_[at_].what == Token::word &&
           strings::to_lower(tokens_[at_].text) == word;
  }

  FilterNode parse_or(int depth) {
    if (depth > kDeepest)
      throw_parse_error(tokens_[std::min(at_, tokens_.size() - 1)],
                        "parentheses are nested too deeply");
    FilterNode any;
    any.what = FilterNode::any;
    any.parts.push_back(parse_and(depth));
    while (at_word("or")) {
      const Token word = tokens_[at_++];
      if (at_end() || tokens_[at_].what == Token::close)
        throw_parse_error(word, "`or` needs a condition on both sides");
      any.parts.push_back(parse_and(depth));
    }
    if (any.parts.size() == 1) {
      FilterNode only = std::move(any.parts.front());
      return only;
    }
    return order_by_cost(std::move(any));
  }
  FilterNode parse_and(int depth) {
    FilterNode conjunction;
    conjunction.what = FilterNode::all;
    while (!at_end() && tokens_[at_].what != Token::close && !at_word("or")) {
      if (at_word("and") && !conjunction.parts.empty()) {
        ++at_;
        continue;
      }
      conjunction.parts.push_back(parse_term(depth));
    }
    if (conjunction.parts.empty()) {
      if (at_end()) throw_parse_error(length_, 0, "the filter is incomplete");
      throw_parse_error(tokens_[at_], at_word("or") ? "`or` needs a condition on both sides"
                                                    : "these parentheses are empty");
    }
    if (conjunction.parts.size() == 1) {
      FilterNode only = std::move(conjunction.parts.front());
      return only;
    }
    return order_by_cost(std::move(conjunction));
  }
  // Orders cheap tests first.
  static FilterNode order_by_cost(FilterNode part) {
    std::stable_sort(
        part.parts.begin(), part.parts.end(),
        [](const FilterNode& a, const FilterNode& b) { return !a.costly && b.costly; });
    part.costly = std::any_of(part.parts.begin(), part.parts.end(),
                              [](const FilterNode& p) { return p.costly; });
    return part;
  }
  FilterNode parse_term(int depth) {
    const Token token = tokens_[at_++];
    switch (token.what) {
      case Token::minus: {
        if (at_end() || tokens_[at_].what == Token::close || depth > kDeepest)
          throw_parse_error(token, "`-` must be followed by what to exclude");
        FilterNode negated;
        negated.what = FilterNode::negated;
        negated.parts.push_back(parse_term(depth + 1));
        negated.costly = negated.parts.front().costly;
        return negated;
      }
      case Token::open: {
        FilterNode inner = parse_or(depth + 1);
        if (at_end()) throw_parse_error(token, "this `(` is not closed");
        ++at_;
        return inner;
      }
      case Token::close:
        throw_parse_error(token, "this `)` closes nothing");
      case Token::regular:
        return parse_regex(token);
      case Token::quoted:
        return make_text_match(token.text);
      case Token::word:
        break;
    }
    return parse_word(token);
  }
  FilterNode parse_word(const Token& token) {
    const std::string& text = token.text;
    const std::size_t mark = text.find_first_of(":=<>!");
    if (mark != std::string::npos && mark > 0 && is_filter_keyword(text.substr(0, mark))) {
      if (text[mark] == ':')
        return parse_key_value(token, strings::to_lower(text.substr(0, mark)),
                               text.substr(mark + 1));
      return parse_comparison(token, text.substr(0, mark), std::string_view(text).substr(mark));
    }
    return make_text_match(text);
  }
  static bool is_filter_keyword(std::string_view key) {
    return std::all_of(key.begin(), key.end(), [](char c) {
      return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
    });
  }

  FilterNode parse_key_value(const Token& token, const std::string& key, const std::string& value) {
    const std::vector<std::string> keys{"node", "from", "to", "kind", "type"};
    if (!std::ranges::contains(keys, key)) {
      const std::string near = core::closest_match(key, keys);
      throw_parse_error(token.at, key.size() + 1,
                        "there is no `" + core::abbreviate(key) + ":`" +
                            (near.empty() ? "; to compare a field, use `=`: `" +
                                                core::abbreviate(key + "=" + value) + "`"
                                          : did_you_mean(near + ":")));
    }
    const std::vector<std::string> any_of = strings::split_nonempty<std::string>(value, ',');
    if (any_of.empty())
      throw_parse_error(token, "`" + key + ":` must be followed directly by a value");
    const std::size_t at = token.at + key.size() + 1;
    FilterNode part;
    if (key == "kind") {
      part.what = FilterNode::kind;
      for (const auto& name : any_of) part.kinds |= matching_kinds(name, at, value.size());
    } else if (key == "type") {
      part.what = FilterNode::type;
      part.name = NamePredicate([any_of](std::string_view name) {
        return std::any_of(any_of.begin(), any_of.end(), [&](const std::string& pattern) {
          return glob_match(pattern + "*", name) && !name.empty();
        });
      });
    } else {
      part.what = key == "node"   ? FilterNode::node
                  : key == "from" ? FilterNode::from
                                  : FilterNode::to;
      for (const auto& name : any_of) select_matching_nodes(name, part.nodes, at, value.size());
    }
    return part;
  }
  static std::uint32_t matching_kinds(const std::string& pattern, std::size_t at,
                                      std::size_t length) {
    const auto kind_names = names(record::EventKind{});
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < kind_names.size(); ++i)
      if (glob_match(pattern, kind_names[i])) bits |= 1u << i;
    if (bits == 0)
      throw_parse_error(
          at, length,
          "unknown event kind `" + core::abbreviate(pattern) + "`" +
              did_you_mean(core::closest_match(pattern, {kind_names.begin(), kind_names.end()})));
    return bits;
  }
  void select_matching_nodes(const std::string& pattern, std::vector<bool>& set, std::size_t at,
                             std::size_t length) const {
    const auto& nodes = recording_.header().nodes;
    set.resize(nodes.size() + 1);
    bool some = false;
    std::vector<std::string> valid_names;
    for (const auto& node : nodes) {
      valid_names.push_back(node.name);
      valid_names.push_back(node.group);
      if (!glob_match(pattern, node.name) && !glob_match(pattern, node.group)) continue;
      some = true;
      if (node.id < set.size()) set[node.id] = true;
    }
    if (!some)
      throw_parse_error(at, length,
                        "there is no node or group `" + core::abbreviate(pattern) + "`" +
                            did_you_mean(core::closest_match(pattern, valid_names)));
  }

  FilterNode parse_comparison(const Token& token, const std::string& field, std::string_view rest) {
    static constexpr std::pair<std::string_view, CompareOp> kSigns[] = {
        {"==", CompareOp::equal},    {"!=", CompareOp::unequal}, {"<=", CompareOp::at_most},
        {">=", CompareOp::at_least}, {"=", CompareOp::equal},    {"<", CompareOp::less},
        {">", CompareOp::more}};
    FilterNode part;
    const auto* const sign = std::find_if(std::begin(kSigns), std::end(kSigns),
                                          [&](const auto& s) { return rest.starts_with(s.first); });
    if (sign == std::end(kSigns)) return make_text_match(token.text);
    part.how = sign->second;
    rest.remove_prefix(sign->first.size());
    if (rest.empty())
      throw_parse_error(token, "`" + core::abbreviate(field + std::string(sign->first)) +
                                   "` must be followed directly by a value");
    part.words = field;
    part.operand = parse_operand(rest, recording_);
    if (field == "t") {
      part.what = FilterNode::time;
      if (!part.operand.number)
        throw_parse_error(token, "`t` must be compared with a time such as `12.5s`, not `" +
                                     core::abbreviate(rest) + "`");
      if (!part.operand.length) *part.operand.number *= 1e9;  // A plain number: seconds.
    } else if (field == "row" || field == "stamp") {
      part.what = field == "row" ? FilterNode::row : FilterNode::stamp;
      if (!part.operand.number || part.operand.length)
        throw_parse_error(token, "`" + field + "` must be compared with a number, not `" +
                                     core::abbreviate(rest) + "`");
    } else {
      part.what = FilterNode::value;
      part.costly = true;
    }
    return part;
  }
  FilterNode make_text_match(const std::string& text) {
    FilterNode part;
    part.what = FilterNode::text;
    part.words = strings::to_lower(text);
    part.costly = true;
    const auto like = [low = part.words](std::string_view name) {
      return strings::to_lower(name).find(low) != std::string::npos;
    };
    part.name = NamePredicate(like);
    mark_matching_names(part, like);
    return part;
  }
  FilterNode parse_regex(const Token& token) {
    FilterNode part;
    part.what = FilterNode::regular;
    part.costly = true;
    if (token.text.size() > kMaxExpression)
      throw_parse_error(token, "a regular expression can have at most 1,000 characters");
    try {
      // libstdc++'s polynomial mode follows all paths through an expression at once, so `(a*)*b`
      // does not take forever and a long text needs no deep stack. It is three times slower for
      // harmless expressions.
      part.regex.emplace(token.text, std::regex::ECMAScript | std::regex::icase |
                                         std::regex_constants::__polynomial);
    } catch (const std::regex_error& bad) {
      if (bad.code() == std::regex_constants::error_complexity)
        throw_parse_error(token, "backreferences (such as `\\1`) are not supported");
      throw_parse_error(token,
                        "invalid regular expression: a bracket or a backslash may be missing");
    }
    const auto like = [expression = *part.regex](std::string_view name) {
      return !name.empty() && std::regex_search(name.begin(), name.end(), expression);
    };
    part.name = NamePredicate(like);
    mark_matching_names(part, like);
    return part;
  }
  template <class Like>
  void mark_matching_names(FilterNode& part, const Like& like) const {
    const auto kinds = names(record::EventKind{});
    for (std::size_t i = 0; i < kinds.size(); ++i)
      if (like(kinds[i])) part.kinds |= 1u << i;
    part.nodes.resize(recording_.header().nodes.size() + 1);
    for (const auto& node : recording_.header().nodes)
      if (node.id < part.nodes.size()) part.nodes[node.id] = like(node.name);
  }

  const record::Recording& recording_;
  std::vector<Token> tokens_;
  std::size_t at_ = 0, length_;
};

std::variant<Filter, FilterError> compile_filter(std::string_view text,
                                                 const record::Recording& recording,
                                                 BodyDecoder decode) {
  try {
    FilterParser reader(text, recording);
    if (reader.is_empty()) return Filter();
    return FilterParser::make_filter(recording, std::move(decode), reader.parse_all());
  } catch (const ParseError& bad) {
    return bad.error;
  }
}

}  // namespace timeline
