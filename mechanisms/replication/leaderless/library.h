// The client library of a leaderless cluster. A put or delete first reads the key, and replaces
// what it has read, as Voldemort's client does. Writes whose reads overlap become siblings, which a
// get returns to the caller.
#pragma once
#include "mechanisms/replication/leaderless/client.h"
#include "mechanisms/replication/leaderless/descriptors.h"
#include "mechanisms/traffic/clients/library.h"

namespace leaderless {

struct LibrarySettings {
  clients::LibrarySettings library;
  std::uint32_t r = 0, w = 0;
  SiblingMerge merge = SiblingMerge::all;
  FIELDS(LibrarySettings, library, r, w, merge)
  static constexpr std::array kDeclared{
      core::Setting{"r", "0", "100", "nodes",
                    "How many replicas must answer a read; 0: use the nodes' setting."},
      core::Setting{"w", "0", "100", "nodes",
                    "How many replicas must have a write; 0: use the nodes' setting."},
      core::Setting{"merge", "", "", "",
                    "What a get returns for siblings: all, the union of their words, or the "
                    "newest."}};
};

class LibraryProtocol : public clients::LibraryProtocol<ClientProtocol> {
  using Base = clients::LibraryProtocol<ClientProtocol>;

 public:
  using Base::Base;
  using Options = LibrarySettings;
  struct Session : Base::Session {
    core::NodeId coordinator = core::kNobody;  // The node that answered last.
  };
  static constexpr core::Operations kOperations = descriptors::kDynamo.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &kSiblingReads};

  void configure(const Options& options);
  static void start_call(Session& session);
  core::NodeId target(core::Step& step, const Session& session) const;
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  Session& session);
  static std::optional<interfaces::CallResult> end_operation(core::Step&, Session& session,
                                                             const Reply& m,
                                                             const core::Completion& completion);
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace leaderless
