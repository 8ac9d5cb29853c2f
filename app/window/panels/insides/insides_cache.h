// Caches decoded node insides until they change, since a hundred nodes may be drawn in every frame.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "mechanisms/core/picture.h"

namespace window {

struct PartInsides {
  std::string name, role;  // "range 7", "leader"
  bool leads = false;
  core::Picture picture;
};

class InsidesCache {
 public:
  // `large`: include details that only the large view shows.
  explicit InsidesCache(bool large = false) : large_(large) {}

  // At the current time. Valid until the next call for this node.
  const core::Picture& picture(const RunView& view, const record::NodeInfo& info);
  const std::string& text(const RunView& view, const record::NodeInfo& info);
  // Its view of the ring. That takes a while to work out, so it may be half a second old while the
  // moment moves.
  const std::vector<core::KeySpaceShare>& ring_shares(const RunView& view,
                                                      const record::NodeInfo& info);
  // Its named parts, in natural order: `range 2` before `range 10`.
  const std::vector<PartInsides>& parts(const RunView& view, const record::NodeInfo& info);

 private:
  struct CachedParts {
    std::vector<std::size_t> rows;
    std::vector<PartInsides> all;
  };
  struct CachedRing {
    std::size_t row = timeline::kNone;
    core::Time made{}, asked{};
    std::vector<core::KeySpaceShare> shares;
  };
  struct CacheEntry {
    std::size_t row = timeline::kNone;
    core::Picture picture;
    std::string text;  // Empty until requested.
  };
  CacheEntry& entry_for(const RunView& view, const record::NodeInfo& info);

  bool large_;
  std::uint64_t line_ = 0;
  std::map<core::NodeId, CacheEntry> entries_;
  std::map<core::NodeId, CachedRing> rings_;
  std::map<core::NodeId, CachedParts> parts_;
};

}  // namespace window
