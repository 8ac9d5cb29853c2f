// Redis commands on keys: strings, counters and expiry. resp_commands.cc maps command names to
// these functions.
#pragma once
#include "labs/gateways/resp/resp_session.h"

namespace gateways::resp {

void get(const RespCall& c);
void set(const RespCall& c);
void set_if_absent(const RespCall& c);
void set_with_expiry(const RespCall& c);  // SETEX and PSETEX.
void get_and_set(const RespCall& c);
void get_and_remove(const RespCall& c);
void append(const RespCall& c);
void string_length(const RespCall& c);
void get_many(const RespCall& c);
void set_many(const RespCall& c);
void remove_many(const RespCall& c);
void count_existing(const RespCall& c);
void type(const RespCall& c);
void incr_by(const RespCall& c);  // INCR, DECR, INCRBY and DECRBY.
void expire(const RespCall& c);   // EXPIRE, PEXPIRE, EXPIREAT and PEXPIREAT.
void ttl(const RespCall& c);      // TTL and PTTL.
void persist(const RespCall& c);

}  // namespace gateways::resp
