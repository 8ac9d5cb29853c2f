// How a database holds the keys and values of the store interface. Rows are never removed: a deleted
// row holds the empty string, and a value that is really empty is stored in quotes.
#pragma once
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/transactions/mvcc/version_store.h"

namespace transactions {

std::string encode_row(const std::string& value);
std::string decode_row(const std::string& row);

// For the local store.
void commit_rows(core::Step& step, const std::map<std::string, std::string>& writes, Timestamp at,
                 storage::Outbox outbox);
void list_newest_rows(const std::map<std::string, std::vector<Version>>& keys,
                      storage::Listing& rows);

}  // namespace transactions
