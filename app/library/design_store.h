// The designs that a person has worked on, each as a file that `faultline review` takes, and the best
// score of each exercise. Nothing is ever deleted.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace library {

class DesignStore {
 public:
  struct Entry {
    std::string id, title, text;
  };

  // Without a folder, they last until the window closes.
  explicit DesignStore(std::string folder = "");

  const std::vector<Entry>& all() const { return designs_; }  // The most recently changed first.
  const Entry* find(const std::string& id) const;
  void save(const std::string& id, const std::string& text);  // Throws StorageError.

  // Requirements that belong to no design yet.
  const std::string& notes() const { return notes_; }
  void save_notes(const std::string& text);

  std::optional<double> best_score(const std::string& exercise) const;
  void record_score(const std::string& exercise, double dollars);

 private:
  std::string state_path() const { return folder_.empty() ? "" : folder_ + ".json"; }

  std::string folder_, notes_;
  std::vector<Entry> designs_;
  std::map<std::string, double> scores_;
};

}  // namespace library
