// Every sample of one metric, from all nodes of a world.
#pragma once
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "labs/engine/record/recording.h"
#include "labs/engine/timeline/percentile.h"

namespace bench {

class Meter : public record::Listener {
 public:
  explicit Meter(std::string metric) : metric_(std::move(metric)) {}

  void on_name(record::NameId id, std::string_view name) override {
    if (name == metric_) wanted_ = id;
  }
  void on_event(const record::Event& event, core::BytesView) override {
    if (event.kind == record::EventKind::metric && event.type == wanted_)
      samples_.push_back(event.value);
  }

  std::size_t count() const { return samples_.size(); }
  double mean() const {
    return samples_.empty() ? 0
                            : std::accumulate(samples_.begin(), samples_.end(), 0.0) /
                                  static_cast<double>(samples_.size());
  }
  double percentile(double part) { return timeline::percentile(samples_, part); }

 private:
  std::string metric_;
  record::NameId wanted_ = 0;
  std::vector<double> samples_;
};

}  // namespace bench
