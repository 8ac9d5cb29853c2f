#include "mechanisms/serving/gateway/response_cache.h"

#include <gtest/gtest.h>

namespace serving {
namespace {

TEST(ResponseCache, IsBoundedInEntriesAndInBytes) {
  ResponseCache cache;
  ResponseCache::Entry entry{};
  for (std::size_t i = 0; i <= ResponseCache::kMaxEntries; ++i)
    cache.store(std::to_string(i), entry);
  EXPECT_EQ(cache.size(), ResponseCache::kMaxEntries);
  EXPECT_EQ(cache.find("0", {}, std::chrono::seconds(1)), nullptr);
  entry.reply.value.resize(ResponseCache::kMaxBytes / 2);
  for (const char* key : {"a", "b"}) cache.store(key, entry);
  EXPECT_EQ(cache.size(), 1u);
}

TEST(ResponseCache, EachTokenIsAnAudienceOfItsOwn) {
  Request anna, ben;
  anna.headers["authorization"] = "Bearer a";
  ben.headers["authorization"] = "Bearer b";
  EXPECT_NE(ResponseCache::audience_of({}, anna), ResponseCache::audience_of({}, ben));
}

}  // namespace
}  // namespace serving
