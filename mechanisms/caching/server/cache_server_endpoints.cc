// How a cache keeps the answers of the service behind it.
#include "mechanisms/caching/server/cache_server.h"
#include "mechanisms/serving/routing.h"

namespace serving {

const core::Offer& CacheServer::origin() const {
  static const core::Offer kNothing;
  return is_cache_aside() ? kNothing : store_.connections()[0].offer;
}

void CacheServer::on_message(Step& step, core::NodeId from, const Request& m) {
  if (m.function != Function::call || !origin().is_cacheable(m.endpoint))
    return queue_.on_request(step, from, m);
  Request get = m;
  get.function = Function::get;
  get.key = answer_key(m.endpoint, m.key);
  queue_.on_request(step, from, get);
}

Request CacheServer::as_call_if_answer(Request get) const {
  for (const std::string& endpoint : origin().cacheable_endpoints) {
    const std::string prefix = answer_key(endpoint, "");
    if (!get.key.starts_with(prefix)) continue;
    get.function = Function::call;
    get.endpoint = endpoint;
    get.key.erase(0, prefix.size());
    break;
  }
  return get;
}

// When the service has answered, or failed to. Any earlier, a fetch could bring the old answer back.
void CacheServer::drop_answers(Step& step, const Request& request) {
  const bool only_reads = request.function == Function::call
                              ? origin().is_read_only(request.endpoint)
                              : !is_write(request.function);
  if (only_reads) return;
  const std::string key = request.key;
  for (const std::string& endpoint : origin().cacheable_endpoints)
    invalidate_key(step, answer_key(endpoint, key), 0, core::kNobody);
}

}  // namespace serving
