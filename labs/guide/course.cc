#include "labs/guide/course.h"

#include <algorithm>
#include <map>

namespace guide {
namespace {

const Lab* find_lab(const std::vector<Lab>& labs, const std::string& name) {
  const auto it =
      std::find_if(labs.begin(), labs.end(), [&](const Lab& lab) { return lab.name == name; });
  return it == labs.end() ? nullptr : &*it;
}

}  // namespace

std::set<std::string> all_prerequisites(const std::vector<Lab>& labs, const std::string& name) {
  std::set<std::string> names;
  std::vector<std::string> open{name};
  while (!open.empty()) {
    const Lab* const lab = find_lab(labs, open.back());
    open.pop_back();
    if (lab == nullptr) continue;
    for (const auto& item : lab->builds_on)
      if (names.insert(item).second) open.push_back(item);
  }
  return names;
}

std::vector<std::string> validate_course(const std::vector<Lab>& labs) {
  std::vector<std::string> mistakes;
  std::map<std::size_t, std::string> numbers;
  for (const Lab& lab : labs) {
    if (const auto [it, fresh] = numbers.emplace(lab.number, lab.name); !fresh)
      mistakes.push_back(lab.name + " and " + it->second + " have the same number");
    for (const auto& name : lab.builds_on) {
      const Lab* const other = find_lab(labs, name);
      if (other == nullptr)
        mistakes.push_back(lab.name + " builds on " + name + ", which does not exist");
      else if (other->number >= lab.number)
        mistakes.push_back(lab.name + " comes before " + name + ", which it builds on");
    }
    if (all_prerequisites(labs, lab.name).count(lab.name) > 0)
      mistakes.push_back(lab.name + " builds on itself");
    if (lab.minutes == 0) mistakes.push_back(lab.name + " does not say how many minutes it takes");
  }
  return mistakes;
}

}  // namespace guide
